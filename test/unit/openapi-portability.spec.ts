/** What generators of clients need from the OpenAPI document. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { lineOf } from '../../src/platform/http/line.schemas';

type Json = Readonly<Record<string, unknown>>;

const document = JSON.parse(
  readFileSync(path.resolve(__dirname, '../../docs/reference/openapi.json'), 'utf8'),
);

const objectsIn = (value: unknown): Json[] =>
  typeof value === 'object' && value !== null
    ? [value as Json, ...Object.values(value).flatMap(objectsIn)]
    : [];
const objects = objectsIn(document);
const withPattern = objects.filter(({ pattern }) => typeof pattern === 'string');

test.each([
  ['an escape that Python, Java or Go lacks', /\\(?!x[0-9a-f]{2}|[dswDSW\W])/],
  ['a named group or a lookaround', /\(\?[^:]/],
  ['a bracket inside a class', /\[[^\]]*\[/],
])('no pattern has %s', (_, fault) => {
  const patterns = withPattern.map(({ pattern }) => String(pattern));
  expect(patterns.length).toBeGreaterThan(50);
  expect(patterns.filter((pattern) => fault.test(pattern.replaceAll(/\\[\\[\]]/g, '')))).toEqual([]);
});

test('no time or UUID has a pattern, which a client would match against the parsed value', () => {
  expect(withPattern.filter(({ format }) => ['date-time', 'date', 'uuid'].includes(String(format)))).toEqual(
    [],
  );
});

test('a number of bytes may exceed 2 GiB, because a Python client checks the limits of an answer', () => {
  const sizes = objects.flatMap((one) => Object.entries(one)).filter(([name]) => /bytes$/i.test(name));
  expect(sizes.length).toBeGreaterThan(10);
  const tooSmall = sizes.filter(([, schema]) =>
    objectsIn(schema).some(({ maximum }) => Number(maximum) < 2 ** 31),
  );
  expect(tooSmall).toEqual([]);
});

test('each operation has one exact status with a body, from which a client takes its type', () => {
  const ambiguous = objects.filter(({ operationId, responses = {} }) => {
    const exact = Object.entries(responses as Json).filter(([status]) => /^2\d\d$/.test(status));
    return operationId !== undefined && exact.filter(([, one]) => 'content' in (one as Json)).length > 1;
  });
  expect(ambiguous.map(({ operationId }) => operationId)).toEqual([]);
});

test('a line may have any letter or emoji, but no control character or half of a pair', () => {
  const texts = ['Müller 東京 🚀', 'a\nb', 'a\u0085b', 'a\ud83d'];
  expect(texts.map((text) => lineOf('no').safeParse(text).success)).toEqual([true, false, false, false]);
});
