/** Dry runs of operator actions on stuck machines and clusters. */
import type { RequestedRepair } from '../machines/repair';
import type { Objection } from '../planner/disruption/operator-requests';
import { findStepRules } from '../planner/model/step-rules';
import { counted } from '../shared/counted';
import { formatTime } from '../shared/format-time';
import type { MachineStorage } from '../storage/local-volumes';
import { volumeConsequences } from './volume-consequences';
import type { Refusal } from '../planner/model/refusal';
import type { Consequence } from '../shared/consequence';

export interface EndingMachine {
  readonly machine: string;
  readonly cluster: string;
  readonly isClusterDeleted: boolean;
  /** How many other machines the cluster has. */
  readonly others: number;
}

const harmless = (what: string): Consequence => ({ what, destructive: false });

export const previewApprovedDeletion = (machine: string): Consequence[] => [
  {
    what: `the provider deletes the VM that has the recorded ID of ${machine}, without checking which VM that is`,
    destructive: true,
  },
  {
    what: `if ${machine} was deleted already and its ID was reused, as Proxmox does, this destroys an unrelated VM`,
    destructive: true,
  },
];

/** Previews a forced removal without the provider. */
export const previewSkippedDrain = (machine: string): Consequence[] => [
  {
    what: `${machine} is wiped without a drain: its pods stop at once, whatever their disruption budgets say`,
    destructive: true,
  },
];

export const previewSuccession = (machine: string, maxSurge: number): Consequence[] => [
  harmless(
    maxSurge === 0
      ? 'a new worker joins afterwards, because the pool has maxSurge: 0'
      : 'a new worker joins first, and nothing is drained until it is Ready',
  ),
  harmless(`${machine} is drained within its disruption budgets`),
  { what: `${machine} is wiped and released`, destructive: true },
];

export function previewForcedEnd({
  machine,
  cluster,
  isClusterDeleted,
  others,
}: EndingMachine): Consequence[] {
  const then =
    others === 0
      ? `cluster ${cluster} is deleted`
      : `cluster deletion waits for ${counted(others, 'other machine')}`;
  return [
    harmless(`the record of ${machine} is deleted without waiting for its provider`),
    {
      what: `${machine} may still be running and, unless wiped, contain the secrets of ${cluster}: power it off`,
      destructive: true,
    },
    ...(isClusterDeleted ? [harmless(then)] : []),
  ];
}

const blocked = (what: string, { message }: Objection): Consequence[] => [
  harmless(`no change: ${what} is currently blocked: ${message}`),
];

export function previewReplacement(
  machine: string,
  no: Objection | undefined,
  kind: 'worker' | 'member' | 'only-member',
): Consequence[] {
  const drain =
    kind === 'worker' ? 'within its disruption budgets, unless its Node is down' : 'for up to 5 minutes';
  const rebuild = `if ${machine} has been unreachable for 15 minutes, etcd is restored from its newest backup and later changes are lost`;
  return no === undefined
    ? [
        harmless(`${machine} is drained ${drain}`),
        { what: `${machine} is wiped, released and replaced by a new machine`, destructive: true },
        ...(kind === 'only-member' ? [{ what: rebuild, destructive: true }] : []),
      ]
    : blocked('replacement', no);
}

export function previewRepair(
  machine: string,
  kind: RequestedRepair,
  no: Objection | undefined,
  isOnlyMember: boolean,
): Consequence[] {
  if (no !== undefined) {
    return blocked('the repair', no);
  }
  if (kind === 'restart-kubelet') {
    return [harmless(`the kubelet of ${machine} restarts, while etcd and the API server keep running`)];
  }
  const restart = harmless(
    kind === 'reboot'
      ? `${machine} shuts down cleanly and starts again with its data`
      : `the provider cuts the power of ${machine}, unless it is stopped, and starts it with its data`,
  );
  return isOnlyMember
    ? [
        harmless('etcd is backed up first, if it responds'),
        restart,
        { what: 'the Kubernetes API is unavailable until the machine is back', destructive: true },
      ]
    : [restart, harmless('no other control-plane machine is disrupted until it is back')];
}

/** Previews a power cycle that goes ahead despite an objection. */
export const previewOverride = (machine: string, { message }: Objection): Consequence[] => [
  { what: `the safety check is overridden: ${message}`, destructive: true },
  harmless(`the provider cuts the power of ${machine} and starts it again with its data`),
  {
    what: `the Kubernetes API may be down until ${machine} is back; if it does not boot, a restore from a backup may be needed`,
    destructive: true,
  },
  harmless(`the power cycle is withdrawn if ${machine} responds before its provider takes the order`),
];

export interface RestorePreview {
  readonly takenAt: Date;
  /** When etcd lost its quorum, if it has. */
  readonly lostAt: Date | undefined;
  /** Machines that are unreachable, but may still have their data. */
  readonly unreachable: readonly string[];
  readonly onlyIfDown: boolean;
  /** The restore fails if a healthy etcd cannot be backed up first. */
  readonly needsBackup: boolean;
  readonly managed: boolean;
  /** What the machines of a self-hosted control plane hold. */
  readonly storage?: readonly MachineStorage[];
}

export function previewRestore({
  takenAt,
  lostAt,
  unreachable,
  onlyIfDown,
  needsBackup,
  managed,
  storage = [],
}: RestorePreview): Consequence[] {
  const wiped = volumeConsequences(storage, () => ', except on user volumes');
  const until =
    lostAt !== undefined && lostAt > takenAt
      ? ` until quorum was lost, about ${formatTime(lostAt)},`
      : ' onward';
  const replaced = `machines that stay unreachable are given up, although they may have newer data: ${unreachable.join(', ')}`;
  return [
    onlyIfDown
      ? harmless('the restore is withdrawn if the cluster recovers before the wipe')
      : describeSafetyBackup(needsBackup),
    {
      what: 'every control-plane machine is wiped, and the Kubernetes API is down until the restore ends',
      destructive: true,
    },
    ...(unreachable.length === 0 ? [] : [{ what: replaced, destructive: true }]),
    { what: `changes to Kubernetes objects from ${formatTime(takenAt)}${until} are lost`, destructive: true },
    ...wiped,
    ...(managed ? [] : [SYSTEM_DISKS]),
    harmless(managed ? 'workers and the data in volumes are not wiped' : 'workers are not wiped'),
  ];
}

const SYSTEM_DISKS: Consequence = {
  what: "all data on the control-plane machines' system disks is wiped, such as Longhorn's replicas",
  destructive: true,
};

const describeSafetyBackup = (isNeeded: boolean): Consequence =>
  isNeeded
    ? harmless(
        'etcd is backed up first, if it is healthy; if that fails, the restore fails and changes nothing',
      )
    : {
        what: 'etcd is backed up first, if it is healthy; if that fails, the restore goes on and cannot be undone',
        destructive: true,
      };

export function previewDefragmentation(no: Objection | undefined, members: number): Consequence[] {
  return no === undefined
    ? [
        harmless('etcd is backed up first, unless backups are off'),
        members === 1
          ? {
              what: 'the Kubernetes API pauses while the only etcd member is defragmented',
              destructive: true,
            }
          : harmless(`${members} etcd members are defragmented one at a time, the leader last`),
      ]
    : blocked('defragmentation', no);
}

/** Previews resuming a paused cluster. */
export function previewResume(refused: readonly Refusal[], isDeleting: boolean): Consequence[] {
  const consequences = refused
    .filter(({ reason }) => reason === 'Paused')
    .map(({ action, target }) => ({
      what: `${action} ${target}`,
      destructive: Boolean(findStepRules(action)?.wipeWarning),
    }));
  if (isDeleting) {
    return [...consequences, { what: 'the pending deletion of the cluster continues', destructive: true }];
  }
  return consequences.length === 0 ? [harmless('no change: no steps are pending')] : consequences;
}
