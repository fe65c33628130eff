/** The steps of each kind of operation, in order. */
import { STEP, type StepName } from './operation-step';

/** The kind `upgrade` means a Talos upgrade. */
export const OPERATION_KINDS = [
  'create',
  'update',
  'upgrade',
  'upgrade-kubernetes',
  'remediate',
  'repair',
  'defragment',
  'restore',
  'rotate-ca',
  'delete',
] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];

export interface StepRule {
  readonly name: StepName;
  /**
   * - `always`: even if it has nothing to do.
   * - `ifNeeded`: as soon as it has work.
   * - `ifAwaited`: only if it has work while no other step runs. The reboots of a rollout therefore add no steps.
   */
  readonly shown: 'always' | 'ifNeeded' | 'ifAwaited';
  /** Other steps start while it runs. */
  readonly isConcurrent?: true;
}

const always = (...names: StepName[]): StepRule[] => names.map((name) => ({ name, shown: 'always' }));
const ifNeeded = (...names: StepName[]): StepRule[] => names.map((name) => ({ name, shown: 'ifNeeded' }));
const ifAwaited = (...names: StepName[]): StepRule[] => names.map((name) => ({ name, shown: 'ifAwaited' }));

const CONTROL_PLANE: readonly StepName[] = [
  STEP.secrets,
  STEP.provision,
  STEP.configure,
  STEP.bootstrap,
  STEP.members,
  STEP.api,
  STEP.controlPlane,
];
const ROLLOUTS: readonly StepName[] = [STEP.talos, STEP.config, STEP.kubernetes];
const REST: readonly StepName[] = [STEP.size, STEP.workers, STEP.manifests];

const STEPS: Readonly<Record<OperationKind, readonly StepRule[]>> = {
  create: [...always(...CONTROL_PLANE, ...REST), ...ifAwaited(...ROLLOUTS)],
  update: [
    { name: STEP.size, shown: 'ifNeeded', isConcurrent: true },
    ...ifAwaited(...CONTROL_PLANE),
    ...ifNeeded(...ROLLOUTS),
    ...ifAwaited(STEP.workers),
    ...ifNeeded(STEP.manifests),
    { name: STEP.removal, shown: 'ifNeeded', isConcurrent: true },
  ],
  // The retry of a config rollout is of this kind too, and upgrades nothing.
  upgrade: [
    ...ifAwaited(...CONTROL_PLANE),
    ...ifNeeded(STEP.talos),
    ...ifAwaited(STEP.config, STEP.kubernetes, ...REST),
  ],
  'upgrade-kubernetes': [
    ...ifAwaited(...CONTROL_PLANE),
    ...ifNeeded(STEP.talos),
    ...ifAwaited(STEP.config),
    ...always(STEP.kubernetes),
    ...ifAwaited(...REST),
  ],
  remediate: [
    { name: STEP.replace, shown: 'always', isConcurrent: true },
    ...ifAwaited(...CONTROL_PLANE, ...REST, ...ROLLOUTS),
  ],
  repair: always(STEP.repair),
  defragment: always(STEP.defragment),
  restore: [
    ...always(STEP.checkBackup, STEP.safetyBackup, STEP.wipeControlPlane),
    ...ifAwaited(STEP.provision, STEP.configure),
    ...always(STEP.bootstrap),
    ...ifAwaited(STEP.members),
    ...always(STEP.api),
    ...ifAwaited(STEP.controlPlane, ...REST, ...ROLLOUTS),
  ],
  'rotate-ca': [...always(STEP.rotation), ...ifAwaited(...CONTROL_PLANE, ...ROLLOUTS, ...REST)],
  delete: [
    ...ifNeeded(STEP.finalBackup),
    ...always(STEP.wipeWorkers, STEP.wipeControlPlane, STEP.destroy, STEP.records),
  ],
};

/** A kind that a newer release stored gets the steps of an update. */
export const stepRulesOf = (kind: string): readonly StepRule[] =>
  STEPS[OPERATION_KINDS.find((known) => known === kind) ?? 'update'];
