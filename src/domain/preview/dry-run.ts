/** What an operator's word would do to a machine or a cluster that is stuck: told before it is given. */
import type { Refusal } from '../planner/model/plan';
import { counted } from '../shared/counted';
import type { Consequence } from './list-consequences';

export interface EndingMachine {
  readonly machine: string;
  readonly cluster: string;
  readonly isClusterDeleted: boolean;
  /** Machines of the cluster besides this one. */
  readonly others: number;
}

const harmless = (what: string): Consequence => ({ what, destructive: false });

/** Its provider is offline, and nobody waits for it any more. */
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

/** `refused`: what the last pass would not do, and why. */
export function previewReplacement(machine: string, refused: readonly Refusal[]): Consequence[] {
  const no = refused.find(({ action, target }) => action === 'Remediate' && target === machine);
  return no === undefined
    ? [
        harmless(`${machine} is drained for up to 5 minutes`),
        {
          what: `${machine} is wiped, released and replaced by a new machine`,
          destructive: true,
        },
      ]
    : [harmless(`no change: replacement is currently blocked (${no.reason})`)];
}

/** The steps that the pause holds back are those that begin with its end. */
export function previewResume(refused: readonly Refusal[]): Consequence[] {
  const held = refused.filter(({ reason }) => reason === 'Paused');
  return held.length === 0
    ? [harmless('no change: no steps are pending')]
    : held.map(({ action, target }) => ({
        what: `${action} ${target}`,
        destructive: action === 'ResetMachine' || action === 'Remediate',
      }));
}
