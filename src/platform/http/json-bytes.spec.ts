import fc from 'fast-check';
import { elementsOf } from './json-bytes';

const parsed = (text: string): unknown[] =>
  [...elementsOf(Buffer.from(text), 'items')].map((element) => JSON.parse(element.toString()) as unknown);

test('the elements of any array, compact or indented and between any other fields, are those that JSON.parse finds', () => {
  const values = fc.oneof(fc.jsonValue(), fc.constantFrom('items', '"]\\', { items: [1] }));
  fc.assert(
    fc.property(values, fc.array(values), values, fc.constantFrom(0, 2), (before, items, after, indent) => {
      const text = JSON.stringify({ before, list: [0], items, after }, undefined, indent);
      expect(parsed(text)).toEqual((JSON.parse(text) as { items: unknown }).items);
    }),
    { seed: 1 },
  );
});

test.each(['', '{}', '{"items":{}}', '{"items":[1,', '{"items":["', '{"a":{"items":[]}}', '{"items":[,1]}'])(
  'the text %j has no array of items',
  (text) => {
    expect(() => parsed(text)).toThrow(expect.objectContaining({ name: 'SyntaxError' }));
  },
);
