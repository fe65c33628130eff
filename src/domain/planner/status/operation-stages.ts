/** Selects the progress stages that belong to an operation. */
import type { ProgressStage } from '../model/cluster-plan';
import { CA_STAGE, CHANGE_STAGES, KUBERNETES_STAGE, REMOVAL_STAGE, TALOS_STAGE } from './progress';

/** The stage that an operation of each kind shows even if it has nothing to do. */
const MAIN_STAGES: Readonly<Record<string, string>> = {
  upgrade: TALOS_STAGE,
  'upgrade-kubernetes': KUBERNETES_STAGE,
  'rotate-ca': CA_STAGE,
};

export interface OperationSoFar {
  readonly kind: string;
  readonly steps: readonly { readonly name: string }[];
}

/**
 * A creation shows how the cluster is built. Any other operation shows the stages that were unfinished while it ran.
 * @param isStuck something waits for a person, so a removal that began earlier does not become this operation's.
 */
export function stagesOf(
  { kind, steps }: OperationSoFar,
  progress: readonly ProgressStage[],
  isStuck: boolean,
): ProgressStage[] {
  const shown = new Set([MAIN_STAGES[kind], ...steps.map(({ name }) => name)]);
  const isNew = ({ name, state, isUnseen }: ProgressStage): boolean =>
    kind === 'create'
      ? !CHANGE_STAGES.includes(name)
      : name === REMOVAL_STAGE
        ? kind === 'update' && state !== 'done' && !isStuck
        : kind === 'delete' || (state !== 'done' && isUnseen !== true);
  return progress
    .filter((stage) => shown.has(stage.name) || isNew(stage))
    .map(({ name, state, message }) => ({ name, state, message }));
}
