/** Whether a cluster's machines have their configs and images, and which settings its patches cannot set. */
import { describeImage, displayLabel } from '../../../domain/shared/display-labels';
import type { MachineConfigs } from '../../api/api-types';
import { printList, printOne, type ListShape } from '../../output/print-result';
import type { Session } from '../session';
import { section } from './cluster-texts';

const MACHINE_SHAPE: ListShape<MachineConfigs['machines'][number]> = {
  noun: 'machine',
  name: ({ name }) => name,
  none: 'The cluster has no machines of its own.',
  columns: [
    { title: 'MACHINE', cell: ({ name }) => name },
    { title: 'CONFIG', cell: ({ config }) => displayLabel(config) },
    { title: 'WANTED IMAGE', cell: ({ wantedImage }) => describeImage(wantedImage) },
    { title: 'RUNNING IMAGE', cell: ({ runningImage }) => describeImage(runningImage) },
  ],
};

export async function machineConfigs(session: Session, cluster: string): Promise<void> {
  const { machines } = await session.api.get('clusters/{cluster}/machine-configs', { cluster });
  await printList(session, machines, MACHINE_SHAPE);
}

function settingsText({ platformSettings }: Pick<MachineConfigs, 'platformSettings'>): string {
  const lines = platformSettings.flatMap(({ role, reserved, exceptions }) => [
    ...section(
      `Patches for ${role === 'worker' ? 'workers' : 'the control plane'} cannot set these fields freely`,
      reserved.map(({ reason, fields }) => `${fields.join(', ')}: ${reason}`),
    ),
    ...section('They can set these fields below them', exceptions),
  ]);
  return `${lines.join('\n').trimStart()}\n`;
}

export async function platformSettings(session: Session, cluster: string): Promise<void> {
  const { platformSettings: settings } = await session.api.get('clusters/{cluster}/machine-configs', {
    cluster,
  });
  const shape = { noun: 'cluster', name: () => cluster, columns: [] };
  await printOne(session, { platformSettings: settings }, shape, settingsText);
}
