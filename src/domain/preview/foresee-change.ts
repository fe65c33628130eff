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
export function foreseeForcedEnd({
  machine,
  cluster,
  isClusterDeleted,
  others,
}: EndingMachine): Consequence[] {
  const then =
    others === 0
      ? `cluster ${cluster} is gone`
      : `its deletion waits for ${counted(others, 'other machine')}`;
  return [
    harmless(`the record of ${machine} goes, and its provider is waited for no longer`),
    {
      what: `${machine} may still run, and hold the secrets of ${cluster} unless it was wiped before: switch it off`,
      destructive: true,
    },
    ...(isClusterDeleted ? [harmless(then)] : []),
  ];
}

/** `refused`: what the last pass would not do, and why. */
export function foreseeReplacement(machine: string, refused: readonly Refusal[]): Consequence[] {
  const no = refused.find(({ action, target }) => action === 'Remediate' && target === machine);
  return no === undefined
    ? [
        harmless(`the pods of ${machine} are asked to move, for at most five minutes`),
        {
          what: `${machine} is wiped and given back, and another machine is made in its place`,
          destructive: true,
        },
      ]
    : [harmless(`nothing, as things are: its replacement is refused (${no.reason})`)];
}

/** The steps that the pause holds back are those that begin with its end. */
export function foreseeResume(refused: readonly Refusal[]): Consequence[] {
  const held = refused.filter(({ reason }) => reason === 'Paused');
  return held.length === 0
    ? [harmless('nothing: no step waits for it')]
    : held.map(({ action, target }) => ({
        what: `${action} ${target}`,
        destructive: action === 'ResetMachine' || action === 'Remediate',
      }));
}
