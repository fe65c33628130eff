/** Warns of volumes that a machine class cannot hold, and of those that disk encryption leaves open. */
import { setPath } from '../clusters/set-path';
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { ConfigMap } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/finding';
import type { Violation } from '../shared/errors';
import { firstFew } from '../shared/first-few';
import { GIB, MIB } from '../shared/units';
import type { MachineShape } from '../sizes/size-tiers';
import { listConfigTargets } from '../clusters/config-targets';
import { listVolumes, type ConfiguredVolume } from './configured-volumes';
import { isKnownContract } from '../versions/talos-contract';

/** What Talos's boot, META and STATE partitions take. Before Talos 1.11 they are 1,000 MiB smaller. */
const INSTALLATION_BYTES = 2_202 * MIB;

export interface ClassVolumes {
  /** The set's path in the template. */
  readonly path: string;
  readonly className: string;
  readonly volumes: readonly ConfiguredVolume[];
}

/** Lists the volumes of each set that names a machine class. */
export const listClassVolumes = (spec: ClusterSpec, contractVersion: string): ClassVolumes[] =>
  (isKnownContract(contractVersion) ? listConfigTargets(spec, contractVersion) : []).flatMap(({ set, top }) =>
    set.source.kind === 'class'
      ? { path: setPath(set), className: set.source.className, volumes: listVolumes(top.documents) }
      : [],
  );

const inGib = (bytes: number): string => `${Number((Math.max(0, bytes) / GIB).toFixed(1))} GiB`;
const named = (volumes: readonly ConfiguredVolume[]): string => firstFew(volumes.map(({ name }) => name));
const sumOf = (volumes: readonly ConfiguredVolume[]): number =>
  volumes.reduce((sum, { minBytes }) => sum + minBytes, 0);

type Misfit = Pick<Violation, 'reason' | 'remedy'>;

const LARGER = 'Lower minSize, or choose a class with a larger disk.';

function findMisfits(
  { className, volumes }: ClassVolumes,
  { diskBytes, dataDiskBytes }: MachineShape,
): Misfit[] {
  const on = (disk: ConfiguredVolume['disk']): ConfiguredVolume[] =>
    volumes.filter((volume) => volume.disk === disk);
  const tooLarge = (some: readonly ConfiguredVolume[], disk: string, bytes: number): Misfit[] =>
    some.length > 0 && sumOf(some) > bytes
      ? [
          {
            reason: `Class ${className} has room for ${inGib(bytes)} on ${disk}, but ${inGib(sumOf(some))} are needed for ${named(some)}.`,
            remedy: LARGER,
          },
        ]
      : [];
  const systemBytes = diskBytes - INSTALLATION_BYTES;
  const lacksDisk = {
    reason: `Class ${className} has no data disk, so Talos cannot create ${named(on('data'))}.`,
    remedy:
      'Choose a class with a data disk. For a user volume on the system disk, set volumeType: directory.',
  };
  return [
    ...(dataDiskBytes === undefined && on('data').length > 0
      ? [lacksDisk]
      : tooLarge(on('data'), 'its data disk', dataDiskBytes ?? 0)),
    ...tooLarge(on('system'), 'its system disk', systemBytes),
    ...(dataDiskBytes === undefined
      ? findUnmatched(className, on('either'))
      : on('either')
          .slice(0, 3)
          .flatMap((volume) => tooLarge([volume], 'its larger disk', Math.max(systemBytes, dataDiskBytes)))),
    ...findCrowded(volumes[0], on('system')),
  ];
}

/** A class says nothing about its disk's path, WWID, model or transport, so such a selector is not taken for that disk. */
const findUnmatched = (className: string, volumes: readonly ConfiguredVolume[]): Misfit[] =>
  volumes.length === 0
    ? []
    : [
        {
          reason: `Class ${className} has only one disk, so the disk selector of ${named(volumes)} may match nothing.`,
          remedy:
            'Choose a class with a data disk, and select that with !system_disk. If you mean the only disk, select system_disk.',
        },
      ];

/** Talos creates the system volumes first, and EPHEMERAL takes all that is left. */
function findCrowded(
  ephemeral: ConfiguredVolume | undefined,
  onSystemDisk: readonly ConfiguredVolume[],
): Misfit[] {
  const later = onSystemDisk.filter(({ path }) => path !== 'VolumeConfig');
  return ephemeral?.hasMaxSize === false && onSystemDisk.includes(ephemeral) && later.length > 0
    ? [
        {
          reason: `EPHEMERAL fills the system disk, so Talos cannot create ${named(later)} there.`,
          remedy: 'Give EPHEMERAL a maxSize in a VolumeConfig, or use a data disk.',
        },
      ]
    : [];
}

/** `shapes` lacks the classes that select existing machines, whose disks are unknown. */
export function checkClassVolumes(
  { features }: ClusterSpec,
  sets: readonly ClassVolumes[],
  shapes: ReadonlyMap<string, MachineShape>,
): Violation[] {
  return sets.flatMap((set) => {
    const shape = shapes.get(set.className);
    if (shape === undefined) {
      return [];
    }
    const path = `${set.path}.machineClass.name`;
    const isRaw = shape.dataDiskBytes !== undefined && set.volumes.every(({ disk }) => disk === 'system');
    const open = {
      path,
      code: UNENCRYPTED,
      reason: `Class ${set.className} has a data disk, which features.diskEncryption does not cover.`,
      remedy: 'Use it through a volume document with encryption, or let your storage system encrypt it.',
    };
    return [
      ...findMisfits(set, shape).map((misfit) => ({ path, code: 'VOLUME_DOES_NOT_FIT', ...misfit })),
      ...(features.diskEncryption && isRaw ? [open] : []),
    ];
  });
}

const UNENCRYPTED = 'VOLUME_NOT_ENCRYPTED';

/** For a cluster with `features.diskEncryption`, which covers only STATE and EPHEMERAL. */
export function checkEncryption(config: readonly ConfigMap[]): Finding[] {
  const [, ...others] = listVolumes(config);
  return others
    .filter(({ hasEncryption }) => !hasEncryption)
    .map(({ path, name }) => ({
      path,
      code: UNENCRYPTED,
      reason: `leaves ${name} unencrypted, because features.diskEncryption covers only STATE and EPHEMERAL`,
      remedy: 'Give the volume a document with its own encryption, or keep its data on EPHEMERAL.',
    }));
}
