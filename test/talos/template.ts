/** The template of the cluster under test. */
import { stringify } from 'yaml';
import type { TalosMachine } from './machines';
import type { SuiteOptions } from './options';

export const CLUSTER = 'talos-test';

export type ApiServerArgs = Readonly<Record<string, string>>;

export function renderTemplate(
  options: SuiteOptions,
  machines: readonly TalosMachine[],
  extraArgs?: ApiServerArgs,
): string {
  const { controlPlanes, workers, patches, installDisk: disk } = options;
  const uuidsOf = (addresses: readonly string[]): string[] =>
    machines.filter(({ address }) => addresses.includes(address)).map(({ uuid }) => uuid);
  const documents = [
    {
      kind: 'Cluster',
      name: CLUSTER,
      kubernetes: { version: `v${options.kubernetesVersion}` },
      talos: { version: `v${options.talosVersion}` },
      features: { backupConfiguration: { interval: '1h' } },
      patches: patches.map((inline, index) => ({ name: `patch-${index + 1}`, inline })),
    },
    {
      kind: 'ControlPlane',
      machines: uuidsOf(controlPlanes),
      ...(extraArgs && {
        patches: [{ name: 'api-server', inline: { cluster: { apiServer: { extraArgs } } } }],
      }),
    },
    ...(workers.length > 0 ? [{ kind: 'Workers', machines: uuidsOf(workers) }] : []),
    ...(disk === undefined
      ? []
      : machines.map(({ uuid }) => ({ kind: 'Machine', name: uuid, install: { disk } }))),
  ];
  return documents.map((document) => stringify(document)).join('---\n');
}
