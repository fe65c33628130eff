import { changedFields } from './changed-fields';
import { parseConfigDocuments } from './config-document';

test.each([
  ['another key order', 'machine: {a: 1, b: 2}', 'machine: {b: 2, a: 1}', []],
  [
    'a changed flag',
    'cluster: {apiServer: {extraArgs: {a: x, b: y}}}',
    'cluster: {apiServer: {extraArgs: {a: x, b: z}}}',
    ['cluster.apiServer.extraArgs.b'],
  ],
  [
    'a registry mirror, whose host stays hidden',
    'machine: {registries: {mirrors: {}}}',
    'machine: {registries: {mirrors: {hidden.example: {}}}}',
    ['machine.registries.mirrors'],
  ],
  [
    'a removed document',
    'machine: {}\n---\n{apiVersion: v1alpha1, kind: HostnameConfig}',
    'machine: {}',
    ['v1alpha1/HostnameConfig'],
  ],
])('configs with %s differ in the expected fields', (_, before, after, fields) => {
  expect(changedFields(parseConfigDocuments(before), parseConfigDocuments(after))).toEqual(fields);
});
