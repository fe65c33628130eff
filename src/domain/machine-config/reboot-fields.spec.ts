import { parseConfigDocuments } from './config-document';
import { fieldsThatReboot } from './reboot-fields';

const BASE = 'machine: {type: worker, files: [], features: {rbac: true}}\ncluster: {clusterName: a}\n';
const profile = (fields: string): string =>
  `${BASE}---\napiVersion: v1alpha1\nkind: SecurityProfileConfig\n${fields}\n`;

describe('fields that make a machine reboot', () => {
  test.each([
    // Columns: the changed config, and the fields that need a reboot.
    [BASE, []],
    ['cluster: {clusterName: b}\nmachine: {features: {rbac: true}, files: [], type: worker}\n', []],
    [`${BASE}---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: a\n`, []],
    [
      'machine: {type: worker, files: [], sysctls: {a: "1"}, features: {rbac: true, kubePrism: {enabled: true}}}',
      [],
    ],
    ['machine: {type: worker, files: [], install: {image: x}, features: {rbac: true}}', []],
    ['machine: {type: worker, files: [{path: /a}], features: {rbac: true}}', ['machine.files']],
    ['machine: {type: worker, features: {rbac: true}}', ['machine.files']],
    [
      'machine: {type: controlplane, files: [], features: {rbac: false}}',
      ['machine.features.rbac', 'machine.type'],
    ],
    ['machine: {type: worker, files: [], env: {A: b}, features: {rbac: true}}', ['machine.env']],
    [profile('workloadIsolation: true'), ['SecurityProfileConfig.workloadIsolation']],
    [profile('workloadIsolation: false'), []],
  ])('are listed for a change to or from %s', (after, fields) => {
    expect(fieldsThatReboot(parseConfigDocuments(BASE), parseConfigDocuments(after))).toEqual(fields);
    expect(fieldsThatReboot(parseConfigDocuments(after), parseConfigDocuments(BASE))).toEqual(fields);
  });
});
