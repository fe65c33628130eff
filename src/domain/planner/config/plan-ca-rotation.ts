/**
 * Rotates a running cluster's CAs in the phases of `rotateCas`. A phase starts only when every machine is healthy on
 * the previous one; otherwise some machines would stop trusting others.
 */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { firstFew } from '../../shared/first-few';
import { saidAt } from '../../shared/said-at';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import { livingMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/find-api-server';
import { isMachineReady } from '../observe/machine-health';

export const CA_ROTATION = 'AuthoritiesReplaced';

/** Phase descriptions, indexed by the number of phases left. */
const PHASES = [
  'the old ones are trusted no more',
  'the new ones issue',
  'the new ones are trusted besides the old',
  'they wait for their first turn',
] as const;

/** The number of phases left just before the new CAs start issuing. */
const ISSUING = 2;
const RESTART_RETRY_MS = 5_000;

const graceWords = (until: Date): string =>
  `the new CAs start signing at ${saidAt(until)}: fetch kubeconfigs before then, and restart pods afterwards`;

/** Machines that have not finished the phase. Departing machines count, because they must trust us until wiped. */
function behind(snapshot: ClusterSnapshot): readonly MachineView[] {
  const living = new Set(livingMachines(snapshot));
  return snapshot.machines
    .filter((m) => !m.gone && !(living.has(m) && isSettled(m)))
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

const isSettled = (machine: MachineView): boolean =>
  machine.configHash === machine.desiredConfigHash &&
  isMachineReady(machine) &&
  machine.configChange === undefined;

export function planCaRotation(snapshot: ClusterSnapshot): Contribution {
  const { name, caRotation } = snapshot.cluster;
  if (caRotation === undefined) {
    return NOTHING;
  }
  const restart = planWorkloadRestart(snapshot);
  if (restart !== undefined) {
    return restart;
  }
  const awaited = behind(snapshot).map(({ hostname }) => hostname);
  if (awaited.length > 0) {
    const message = `its new certificate authorities wait for machines to be well with their config, or to leave: ${firstFew(awaited)}`;
    return { steps: [], waiting: [{ on: name, message }] };
  }
  const { turnsLeft, issueAfter } = caRotation;
  if (turnsLeft === ISSUING && issueAfter !== undefined && snapshot.now < issueAfter) {
    return { steps: [], waiting: [{ on: name, message: graceWords(issueAfter) }] };
  }
  const [type, because] =
    turnsLeft === undefined
      ? (['BeginCaRotation', 'new certificate authorities were asked for'] as const)
      : turnsLeft > 0
        ? (['TurnAuthorities', `every machine is well: ${PHASES[turnsLeft - 1] ?? ''} from now on`] as const)
        : (['EndCaRotation', 'no machine trusts the old certificate authorities any more'] as const);
  return { steps: [step(type, name, because, {})], waiting: [] };
}

/**
 * Talos publishes only the signing CA to pods, so a restart helps only once the control plane signs with the new one.
 * It does not wait for workers: their readiness may depend on these very pods.
 */
function planWorkloadRestart(snapshot: ClusterSnapshot): Contribution | undefined {
  const { name, caRotation } = snapshot.cluster;
  const { turnsLeft = ISSUING, restart } = caRotation ?? {};
  if (
    turnsLeft >= ISSUING ||
    restart?.done === true ||
    behind(snapshot).some(({ role }) => role !== 'worker')
  ) {
    return undefined;
  }
  const via = findApiServer(snapshot);
  const isDue =
    restart === undefined || snapshot.now.getTime() - restart.triedAt.getTime() >= RESTART_RETRY_MS;
  if (via === undefined || !isDue) {
    const message = `waiting to restart the kube-system workloads: ${restart?.failure ?? 'no API server is ready'}`;
    return { steps: [], waiting: [{ on: name, message }] };
  }
  const because = 'running pods trust only the old CA';
  return { steps: [step('RestartSystemWorkloads', name, because, { viaMachineId: via.id })], waiting: [] };
}

/** The condition is present only during a rotation. */
export function caRotationConditions(snapshot: ClusterSnapshot): readonly ConditionDraft[] {
  const { caRotation } = snapshot.cluster;
  if (caRotation === undefined) {
    return [];
  }
  const left = behind(snapshot).length;
  const phase = PHASES[caRotation.turnsLeft ?? PHASES.length - 1] ?? '';
  const message = `new certificate authorities: ${phase}${left === 0 ? '' : `; it waits for ${counted(left, 'machine')}`}`;
  return [{ type: CA_ROTATION, status: 'False', reason: 'Replacing', message }];
}
