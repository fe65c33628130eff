import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { chainHash, follows, NO_ROWS, type AuditHead } from '../../../database/audit-chain';
import { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const TENANT = '01930b6e-7c00-7000-8000-000000000001';

/** An audit export as the server writes it: three rows and the final line. */
function exportLines(actor = 'token:ci'): { lines: string[]; head: AuditHead } {
  let head = NO_ROWS;
  const lines = [1, 2, 3].map((n) => {
    const facts = {
      tenantId: TENANT,
      seq: n,
      at: new Date(Date.UTC(2026, 5, n)).toISOString(),
      actor,
      action: 'token.create',
      object: `token/t${n}`,
      outcome: 'allowed',
      requestId: `req-${n}`,
      detail: { role: 'viewer', after: [{ z: 1, a: null }] },
    };
    const row = { ...facts, prevHash: head.hash, hash: chainHash(head.hash, facts) };
    expect(follows(head, row)).toBe(true);
    head = { seq: row.seq, hash: row.hash };
    return JSON.stringify(row);
  });
  return { lines: [...lines, JSON.stringify({ end: { tenantId: TENANT, ...head } })], head };
}

describe('quorate audit', () => {
  let server: FakeApiServer;
  let terminal: FakeTerminal;
  useCli((cli) => ({ server, terminal } = cli));

  const { lines } = exportLines();
  const whole = `${lines.join('\n')}\n`;
  const offline = (text: string): Promise<number> => {
    const file = path.join(terminal.cwd, 'trail.jsonl');
    writeFileSync(file, text);
    return terminal.run('audit', 'verify', '--file', file, '--offline');
  };

  test('-o wide adds the name of a grant and its details, and the default table has neither', async () => {
    const id = '019b0000-0000-7000-8000-00000000000a';
    const row = {
      seq: 1,
      at: '2026-06-01T12:00:00Z',
      actor: 'token:ann',
      action: 'role-binding.create',
      object: `role-binding/${id}`,
      outcome: 'allowed',
      requestId: 'req-grant',
      detail: { role: 'admin' },
      names: { [id]: 'corp:sre' },
    };
    server.on('GET tenants/acme/audit', { body: { items: [row], nextPageToken: '' } });
    await terminal.run('audit', 'list');
    expect(terminal.stdout).toMatch(/OUTCOME\n.* allowed\n$/);
    await terminal.run('audit', 'list', '-o', 'wide');
    expect(terminal.stdout).toMatch(/allowed +corp:sre +Role: admin\n$/);
  });

  test('streams an export that can be verified on its own', async () => {
    server.on('GET tenants/acme/audit:export', { body: whole });
    expect(await terminal.run('audit', 'export')).toBe(0);
    expect(terminal.stdout).toBe(whole);
    expect(await offline(terminal.stdout)).toBe(0);
    expect(terminal.stderr).toContain('3 rows');
  });

  test('an export with Unicode line separators, rows longer than one read and CRLF line ends is intact', async () => {
    expect(await offline(exportLines('é\u2028'.repeat(30_000)).lines.join('\r\n'))).toBe(0);
  });

  const without = (index: number): string => lines.filter((_, at) => at !== index).join('\n');
  test.each([
    {
      what: 'a changed actor',
      text: whole.replace('token:ci', 'token:cj'),
      why: 'line 1: row 1 was changed',
    },
    { what: 'a changed detail', text: whole.replace('"z":1', '"z":2'), why: 'row 1 was changed' },
    { what: 'a flipped hash', text: whole.replace(/"hash":"./, '"hash":"x'), why: 'row 1 was changed' },
    { what: 'a missing first row', text: without(0), why: 'line 1: row 1 is missing' },
    { what: 'a missing row', text: without(1), why: 'line 2: row 2 is missing' },
    { what: 'a missing last row', text: without(2), why: 'line 3: rows are missing: expected 3, found 2' },
    { what: 'a missing end', text: without(3), why: 'line 4: the export is truncated' },
    { what: 'a row behind the end', text: `${whole}${lines[0] ?? ''}\n`, why: 'line 5: unexpected data' },
    { what: 'half a line', text: whole.slice(0, 40), why: 'line 1: invalid JSON' },
    { what: 'no line at all', text: '', why: 'the export is truncated' },
  ])('offline verification detects $what', async ({ text, why }) => {
    expect(await offline(text)).toBe(1);
    expect(terminal.stderr).toContain(why);
  });

  test('changing any byte of an export is detected', async () => {
    const unseen: number[] = [];
    for (let at = 0; at < whole.length; at += 7) {
      const flipped = String.fromCharCode(whole.charCodeAt(at) ^ 1);
      if ((await offline(whole.slice(0, at) + flipped + whole.slice(at + 1))) === 0) {
        unseen.push(at);
      }
    }
    expect(unseen).toEqual([]);
  });

  test('verify checks that the last exported entry is still on the server', async () => {
    const file = path.join(terminal.cwd, 'trail.jsonl');
    writeFileSync(file, whole);
    const fault = { seq: 3, reason: 'AnchorNotFound' };
    server.on('GET tenants/acme/audit:verify', {
      body: { intact: false, rows: 2, fault, nextPageToken: '' },
    });
    expect(await terminal.run('audit', 'verify', '--file', file)).toBe(1);
    expect(terminal.stderr).toMatch(/verification failed at row 3.*another tenant, add --tenant NAME/s);
    expect(server.asked.at(-1)?.path).toMatch(/audit:verify\?seq=3&hash=[0-9a-f]{64}&maxRows=\d+$/);
    server.on('GET tenants/acme/audit:verify', {
      body: { intact: true, rows: 9, fault: null, nextPageToken: '' },
    });
    expect(await terminal.run('audit', 'verify')).toBe(0);
  });

  test('verify follows the ranges with progress, and prints only the last verdict', async () => {
    server.on('GET tenants/acme/audit:verify', ({ path: asked }) => {
      const isLast = asked.includes('pageToken=second');
      return {
        body: {
          intact: isLast,
          rows: isLast ? 9 : 5,
          seq: 9,
          fault: null,
          nextPageToken: isLast ? '' : 'second',
        },
      };
    });
    expect(await terminal.run('audit', 'verify', '-o', 'json')).toBe(0);
    expect(terminal.stderr).toBe('verified 5 of 9 rows\n');
    expect(JSON.parse(terminal.stdout)).toMatchObject({ intact: true, rows: 9 });
  });

  test('follow prints earlier rows, then each new row once, until Ctrl-C', async () => {
    const row = (seq: number) => {
      const at = `2026-06-01T11:00:0${Math.floor(seq / 2)}.000Z`;
      return { seq, at, actor: 'token:ci', action: 'token.create', object: 'token/x', outcome: 'allowed' };
    };
    const answers = [[2, 1], [3, 2], [3], [5, 4, 3]];
    server.on('GET tenants/acme/audit', () => {
      const seqs = answers.shift() ?? [];
      if (answers.length === 0) {
        terminal.pressCtrlC();
      }
      return { body: { items: seqs.map(row), nextPageToken: '' } };
    });
    expect(await terminal.run('audit', 'list', '--follow')).toBe(0);
    expect(terminal.stdout.match(/^\d+/gm)).toEqual(['1', '2', '3', '4', '5']);
    expect(server.asked.at(-1)?.path).toContain('from=2026-06-01T11%3A00%3A01.000Z');
  });

  test.each([
    { format: 'yaml', lines: /^---\nseq: 1\n.*^---\nseq: 2\n/ms },
    { format: 'name', lines: /^audit\/1\naudit\/2\n$/ },
  ])('follow waits for a server that restarts, and writes $format', async ({ format, lines }) => {
    const row = { at: '2026-06-01T11:00:00.000Z', actor: 'token:ci', action: 'token.create' };
    const rows = [1, 2].map((seq) => ({ seq, ...row, object: 'token/x', outcome: 'allowed' }));
    const answers = [{ body: { items: rows.slice(0, 1) } }, { hangUp: true }, { hangUp: true }];
    server.on('GET tenants/acme/audit', () => {
      const next = answers.shift();
      if (next === undefined) {
        terminal.pressCtrlC();
      }
      return next ?? { body: { items: [...rows].reverse() } };
    });
    expect(await terminal.run('audit', 'list', '--follow', '-o', format)).toBe(0);
    expect(terminal.stdout).toMatch(lines);
    expect(terminal.stderr.match(/retrying/g)).toHaveLength(1);
  });

  test('list sends its filter, and rejects an invalid time', async () => {
    const row = { seq: 7, at: '2026-06-01T11:00:00.000Z', actor: 'token:ci', action: 'token.create' };
    const items = [{ ...row, object: 'token/x', outcome: 'allowed' }];
    server.on('GET tenants/acme/audit', { body: { items, nextPageToken: '' } });
    expect(await terminal.run('audit', 'list', '--actor', 'token:ci', '--from', '2026-06-01')).toBe(0);
    expect(terminal.stdout).toMatch(/^7 .*token:ci +token\.create +token\/x +allowed/m);
    expect(server.asked.at(-1)?.path).toContain('from=2026-06-01T00%3A00%3A00.000Z&actor=token%3Aci');
    expect(await terminal.run('audit', 'list', '--from', 'yesterday')).toBe(2);
  });
});
