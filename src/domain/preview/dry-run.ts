/** Dry runs of operator actions on stuck machines and clusters. */
import type { Refusal } from '../planner/model/plan';
import { counted } from '../shared/counted';
import type { Consequence } from './list-consequences';

export interface EndingMachine {
  readonly machine: string;
  readonly cluster: string;
  readonly isClusterDeleted: boolean;
  /** How many other machines the cluster has. */
  readonly others: number;
}

const harmless = (what: string): Consequence => ({ what, destructive: false });

/** Previews a forced removal while the provider is offline. */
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

export function previewReplacement(
  machine: string,
  refused: readonly Refusal[],
  isOnlyMember: boolean,
): Consequence[] {
  const rebuild = `if ${machine} has been unreachable for 15 minutes, etcd is restored from its newest backup and later changes are lost`;
  const no = refused.find(({ action, target }) => action === 'Remediate' && target === machine);
  return no === undefined
    ? [
        harmless(`${machine} is drained for up to 5 minutes`),
        {
          what: `${machine} is wiped, released and replaced by a new machine`,
          destructive: true,
        },
        ...(isOnlyMember ? [{ what: rebuild, destructive: true }] : []),
      ]
    : [harmless(`no change: replacement is currently blocked (${no.reason})`)];
}

/** Previews resuming a paused cluster. */
export function previewResume(refused: readonly Refusal[], isDeleting: boolean): Consequence[] {
  const consequences = refused
    .filter(({ reason }) => reason === 'Paused')
    .map(({ action, target }) => ({
      what: `${action} ${target}`,
      destructive: action === 'ResetMachine' || action === 'Remediate',
    }));
  if (isDeleting) {
    return [...consequences, { what: 'the pending deletion of the cluster continues', destructive: true }];
  }
  return consequences.length === 0 ? [harmless('no change: no steps are pending')] : consequences;
}
