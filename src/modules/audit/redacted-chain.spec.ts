import { chainHash, follows, NO_ROWS, type AuditHead, type ChainedRow } from '../../database/audit-chain';
import { RedactedChain } from './redacted-chain';

const entries = (reason: string) => [
  { actor: 'token:ann', detail: { role: 'viewer' } },
  { actor: 'token:ann', detail: { reason } },
  { actor: 'token:ann', detail: { changed: ['manifests.shop', 'manifests.db', 'workers.a.patches.shop'] } },
  { actor: 'platform:olga', detail: { reason: 'ticket 7' } },
  { actor: 'support:olga@acme', detail: { reason: 'ticket 8' } },
  { actor: 'quorate-admin', detail: { reason: 'ticket 9', found: 'manifest shop differs', steps: ['shop'] } },
];

function storedLog(reason = 'Black Friday'): ChainedRow[] {
  let head = NO_ROWS;
  return entries(reason).map((entry) => {
    const facts = {
      ...entry,
      tenantId: 'acme',
      seq: head.seq + 1,
      at: new Date(0).toISOString(),
      action: 'cluster.update',
      object: 'cluster/demo',
      outcome: 'allowed',
      requestId: 'req',
    };
    const row = { ...facts, prevHash: head.hash, hash: chainHash(head.hash, facts) };
    head = row;
    return row;
  });
}

function exported(log: readonly ChainedRow[], head: AuditHead = log.at(-1) ?? NO_ROWS) {
  const chain = new RedactedChain();
  const rows = log.map((row) => chain.next(row));
  const end = chain.endAt(head).hash;
  const firstFault = rows.find((row, index) => !follows(rows[index - 1] ?? NO_ROWS, row))?.seq;
  const endsAtLastRow = end === rows.at(-1)?.hash;
  return { rows, end, firstFault, endsAtLastRow };
}

test("an intact log gives an intact chain with the staff's reasons, but without the tenant's texts", () => {
  const { rows, firstFault, endsAtLastRow } = exported(storedLog());
  const details = JSON.stringify(rows.map((row) => row.detail));
  expect([firstFault, endsAtLastRow]).toEqual([undefined, true]);
  expect(details).not.toMatch(/Black Friday|shop/);
  expect(details.match(/ticket \d/g)).toEqual(['ticket 7', 'ticket 8', 'ticket 9']);
  expect(rows[0]).toEqual(storedLog()[0]);
});

test('a known log ends with the hash that exports in the hands of operators already have', () => {
  expect(exported(storedLog()).end).toBe('29ec947cb989b634e51a4ba7cf374c1dfff22e5f27d9b11ba49a73462c8f119d');
});

test('a log that was rewritten with another hidden reason ends with another hash', () => {
  expect(exported(storedLog('Cyber Monday')).end).not.toBe(exported(storedLog()).end);
});

test.each([1, 2, 4])('a change of stored row %s breaks the exported chain at that row', (seq) => {
  const log = storedLog().map((row) => (row.seq === seq ? { ...row, detail: { reason: 'forged' } } : row));
  expect(exported(log).firstFault).toBe(seq);
});

test('a log whose last row was deleted does not end at its last row', () => {
  const log = storedLog();
  expect(exported(log.slice(0, -1), log.at(-1)).endsAtLastRow).toBe(false);
});
