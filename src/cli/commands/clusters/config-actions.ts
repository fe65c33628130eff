/** Whether a cluster's machines have their configs and images, and which settings its patches cannot set. */
import { describeField, describeImage, displayLabel } from '../../../domain/shared/display-labels';
import type { MachineConfigs } from '../../api/api-types';
import { printList, printText, type ListShape } from '../../output/print-result';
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
  const sections = platformSettings.flatMap(({ role, reserved, exceptions }) => {
    const machines = role === 'worker' ? 'workers' : 'the control plane';
    return [
      section(
        `Fields that the platform owns on ${machines}`,
        reserved.flatMap(({ reason, fields }) => section(`${reason}:`, fields.map(describeField))),
      ),
      section(`Exceptions, which a patch for ${machines} can set`, exceptions),
    ];
  });
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

export async function platformSettings(session: Session, cluster: string): Promise<void> {
  const { platformSettings: settings } = await session.api.get('clusters/{cluster}/machine-configs', {
    cluster,
  });
  await printText(session, { platformSettings: settings }, `cluster/${cluster}`, settingsText);
}
