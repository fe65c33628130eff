import { BinaryReader } from '@bufbuild/protobuf/wire';
import { defineResource } from './resource-definitions';

/** The aliases by which users name a resource type, as in real Talos. */
test.each([
  ['Members.cluster.talos.dev', ['members', 'member', 'members.cluster.talos']],
  ['MachineStatuses.runtime.talos.dev', ['machinestatuses', 'machinestatus', 'ms']],
  ['MachineConfigs.config.talos.dev', ['machineconfigs', 'machineconfig', 'mc']],
  ['Identities.cluster.talos.dev', ['identities', 'identity']],
])('the definition of %s lists its aliases in YAML and protobuf', (type, names) => {
  const { id, spec, proto } = defineResource([type, { namespace: 'some', view: async () => [] }]);
  expect(id).toBe(type.toLowerCase());
  expect((spec as { allAliases: string[] }).allAliases).toEqual(expect.arrayContaining(names));
  // talosctl reads the protobuf form of a resource definition, not the YAML.
  const fields: string[] = [];
  for (const reader = new BinaryReader(proto!); reader.pos < reader.len;) {
    fields.push(`${reader.uint32() >>> 3} ${reader.string()}`);
  }
  expect(fields).toEqual(
    expect.arrayContaining([`1 ${type}`, '3 some', ...names.map((name) => `5 ${name}`)]),
  );
});
