import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { STARTER_FILES } from '../support/starter-files';

const root = path.resolve(__dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const schema = z.fromJSONSchema(
  JSON.parse(read('docs/reference/template.schema.json')) as Parameters<typeof z.fromJSONSchema>[0],
);
const errorsIn = (text: string): unknown[] =>
  parseAllDocuments(text).flatMap((document) => schema.safeParse(document.toJS()).error?.issues ?? []);

test.each([...STARTER_FILES, 'company/shop/clusters/prod.yaml'])('the JSON Schema accepts %s', (file) => {
  expect(errorsIn(read(`templates/${file}`))).toEqual([]);
});

test('the JSON Schema accepts an autoscaled pool', () => {
  expect(errorsIn('{kind: Workers, machineClass: {name: a, autoscale: {min: 0, max: 1}}}')).toEqual([]);
});

test.each([
  'kind: Worker',
  '{kind: Workers, machine: []}',
  '{kind: ControlPlane, managed: {enabled: true, size: 3}}',
  '{kind: Machine, name: a}',
  '{kind: Workers, machineClass: {name: a, size: 1, autoscale: {min: 0, max: 1}}}',
])('the JSON Schema refuses %s', (text) => {
  expect(errorsIn(text)).not.toEqual([]);
});
