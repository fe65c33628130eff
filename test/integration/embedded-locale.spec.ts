/** The tests' PostgreSQL is the embedded one. Its databases must treat text like those that earlier releases created. */
import { Client } from 'pg';

const sql = new Client(process.env['TEST_POSTGRES_URL']);
beforeAll(() => sql.connect());
afterAll(() => sql.end());

const valueOf = async (expression: string): Promise<unknown> =>
  (await sql.query<{ value: unknown }>(`SELECT ${expression} AS value`)).rows[0]?.value;

test('the server needs no locale of the operating system but C', async () => {
  const { rows } = await sql.query(
    `SELECT unnest(ARRAY[datcollate, datctype]) AS locale FROM pg_database
     UNION SELECT setting FROM pg_settings WHERE starts_with(name, 'lc_')`,
  );
  expect(rows).toEqual([{ locale: 'C' }]);
});

test('text sorts by code point', async () => {
  const sorted = `array_agg(word ORDER BY word) AS words FROM unnest('{é,ab,😀,a-c,Z,Ａ,z,É}'::text[]) word`;
  expect(await valueOf(`(SELECT ${sorted})`)).toEqual(['Z', 'a-c', 'ab', 'z', 'É', 'é', 'Ａ', '😀']);
});

test.each([
  [`lower('ÉΣЖI')`, 'éσжi'],
  [`upper('éßжi')`, 'ÉßЖI'],
  [`'ÉCOLE' ILIKE 'éc%'`, true],
  [`'É' ~* 'é'`, true],
  [`'ж' ~ '[[:alpha:]]'`, true],
])('%s is %p, by the simple rules of Unicode', async (expression, expected) => {
  expect(await valueOf(expression)).toBe(expected);
});
