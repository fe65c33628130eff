/** Tests that a verification in ranges finds what one of the whole audit log finds, wherever the borders lie. */
import { createTestApi, type TestApi } from '../support/api';
import { tamper, writeAuditChain } from '../support/audit-chain';

/** More than two of the pages that the server reads. */
const ROWS = 2_100;
const RANGE = 1_000;

let api: TestApi;
let admin: string;
let staff: string;
let tenantId: string;

beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  staff = await api.token('platform', 'platform-admin');
  tenantId = api.tenantIds.acme;
});
afterAll(() => api.close());

beforeEach(() => writeAuditChain(api.sql, tenantId, ROWS));

const get = (path: string, token = admin) => api.send('GET', `tenants/acme/${path}`, { token });

/** Every answer of a verification in ranges. */
async function inRanges(query = '') {
  const answers = [(await get(`audit:verify?maxRows=${RANGE}${query}`)).body];
  while (answers.at(-1).nextPageToken !== '' && answers.length < 10) {
    const { nextPageToken } = answers.at(-1);
    answers.push((await get(`audit:verify?maxRows=${RANGE}${query}&pageToken=${nextPageToken}`)).body);
  }
  return answers;
}

async function exportAs(token: string) {
  const lines = (await get('audit:export', token)).text.trimEnd().split('\n');
  const { end } = JSON.parse(lines.at(-1)!);
  return { rows: lines.length - 1, end, anchor: `&seq=${end.seq}&hash=${end.hash}` };
}

test('only the last range says that the log is intact', async () => {
  expect((await inRanges()).map(({ intact, rows, seq, fault }) => [intact, rows, seq, fault])).toEqual([
    [false, 1_000, ROWS, null],
    [false, 2_000, ROWS, null],
    [true, ROWS, ROWS, null],
  ]);
  expect((await get('audit:verify')).body).toMatchObject({ intact: true, rows: ROWS, nextPageToken: '' });
});

describe.each([RANGE, RANGE + 1])('row %i, at a border', (seq) => {
  test.each([
    [`UPDATE audit_events SET actor = 'token:bob' WHERE seq = $2`, 'RowChangedOrMissing'],
    [`UPDATE audit_events SET at = at + interval '1 ms' WHERE seq = $2`, 'RowChangedOrMissing'],
    [`UPDATE audit_events SET at = (at::text || ' BC')::timestamptz WHERE seq = $2`, 'RowChangedOrMissing'],
    [`UPDATE audit_events SET prev_hash = hash WHERE seq = $2`, 'RowChangedOrMissing'],
    [`DELETE FROM audit_events WHERE seq = $2`, 'RowChangedOrMissing'],
    [`DELETE FROM audit_events WHERE seq >= $2`, 'EndCutOff'],
  ])('%s', async (statement, reason) => {
    await tamper(api.sql, `${statement} AND tenant_id = $1`, [tenantId, seq]);
    const expected = { intact: false, rows: seq - 1, fault: { seq, reason }, nextPageToken: '' };
    expect((await inRanges()).at(-1)).toMatchObject(expected);
    expect((await get('audit:verify')).body).toMatchObject(expected);
  });
});

test('a log that is rewritten between two ranges does not pass', async () => {
  const [first] = await inRanges();
  await writeAuditChain(api.sql, tenantId, ROWS, { reason: 'Cyber Monday' });
  expect((await get(`audit:verify?pageToken=${first.nextPageToken}`)).body.fault).toEqual({
    seq: RANGE + 1,
    reason: 'RowChangedOrMissing',
  });
});

test('a whole and a redacted export have every row, and anchor a verification across its ranges', async () => {
  for (const token of [admin, staff]) {
    const { rows, end, anchor } = await exportAs(token);
    expect(rows).toBe(end.seq);
    expect(rows).toBeGreaterThan(ROWS);
    expect((await inRanges(anchor)).map(({ intact }) => intact)).toEqual([false, false, true]);
    const other = `&seq=${end.seq}&hash=${'0'.repeat(64)}`;
    expect((await inRanges(other)).at(-1).fault).toEqual({ seq: end.seq, reason: 'AnchorNotFound' });
  }
});

test('a token continues neither with an anchor that it has passed, nor in another tenant', async () => {
  const [{ nextPageToken }] = await inRanges();
  const path = `audit:verify?pageToken=${nextPageToken}`;
  expect((await get(`${path}&seq=5&hash=${'0'.repeat(64)}`)).body.code).toBe('PAGE_TOKEN_INVALID');
  const token = await api.token('globex', 'admin');
  expect((await api.send('GET', `tenants/globex/${path}`, { token })).body.code).toBe('PAGE_TOKEN_INVALID');
});
