/**
 * Checks that a config change is in effect on one machine. Talos's readiness is no evidence: the kubelet fetches static pods every 20 seconds
 * and Talos reads their status every 15, so it describes the old pods for up to 35 seconds. It is in effect when every
 * component whose spec changed runs as a new process, and every check that passed before the change passes again. The
 * changed components of a control plane must then pass `testComponents`.
 */
import { z } from 'zod';
import type { ConditionDraft } from '../shared/condition';
import { awaitsRestart, instancesOf, runsAlone, ComponentInstances } from './component-instances';
import {
  evaluateMachineConditions,
  hasMachineFault,
  lacksNode,
  type MachineRole,
} from './evaluate-machine-health';
import type { MachineFacts } from './machine-facts';
import type { Stored } from '../shared/stored';
import { STALE_STATUSES } from './stale-statuses';

/** Time for Talos to derive the component specs from a new config. */
export const SPEC_DELAY_MS = 5_000;
/**
 * How long the pod statuses can still describe the pods of the previous config. A rollback has no baseline that tells
 * them from the restored ones, and a failed pod is ready between two crashes.
 */
export const POD_STATUS_DELAY_MS = SPEC_DELAY_MS + 35_000;
/** How long to wait when a change cannot be verified, for example because Talos cannot read pod statuses. */
export const NO_EVIDENCE_WAIT_MS = 90_000;

const API_SERVER = 'kube-apiserver';
const KUBELET = 'kubelet';
export const API_CHECK = 'APIServerReady';
const API_SERVER_CRASHES = 2;
/** Restart limit of the controller manager and scheduler, which exit a few times during an API server restart. */
const CLIENT_CRASHES = 5;

/** The state of a machine just before a change. */
export const Baseline = z.object({
  bootId: z.string().optional(),
  /** The condition types that were True. */
  passing: z.array(z.string()),
  components: ComponentInstances,
  /** Static pod spec digests. Available before pod statuses, for example just after a reboot. */
  podSpecs: z.record(z.string(), z.string()).optional(),
  /** A changed component must lead. Absent if release 0.8.0 sent the config, so that upgrading Quorate restarts nothing. */
  testsLeases: z.literal(true).optional(),
});
export type Baseline = Stored<typeof Baseline>;

/** A config that was sent to a running machine and is not verified yet. Recorded before it is sent. */
export const ConfigChange = z.object({
  hash: z.string(),
  sentAt: z.date(),
  baseline: Baseline,
  /** The last good config, encrypted. Absent when going back would downgrade Kubernetes. */
  previous: z.object({ hash: z.string(), sealed: z.string() }).optional(),
  /** This change is a rollback to `previous`. */
  isRollback: z.literal(true).optional(),
  /** When the config that this rollback undoes was sent, in ISO 8601. */
  undoesSentAt: z.string().optional(),
  /** How often this config has been rolled back on the machine before. */
  rollbacks: z.number().optional(),
});
export type ConfigChange = Stored<typeof ConfigChange>;

/** A change that one member has verified, while others have yet to. It has the Talos version on which it was verified. */
export const VerifiedChange = ConfigChange.extend({ talosVersion: z.string().optional() });

export interface ChangeProblem {
  readonly message: string;
  readonly component?: string;
  /** The problem is permanent: waiting longer will not help. */
  readonly isFinal?: true;
}

export const baselineOf = (facts: MachineFacts | undefined, role: MachineRole): Baseline => ({
  ...(facts?.bootId !== undefined && { bootId: facts.bootId }),
  passing: checksOf(facts, role)
    .filter(({ status }) => status === 'True')
    .map(({ type }) => type),
  components: instancesOf(facts),
  ...(facts?.staticPodSpecs !== undefined && { podSpecs: facts.staticPodSpecs, testsLeases: true }),
});

/**
 * What keeps the change from being in effect; undefined when it is.
 * @param ageMs the time from sending the config to the probe that gave `facts`.
 */
export function findChangeProblem(
  { baseline, isRollback }: ConfigChange,
  facts: MachineFacts | undefined,
  role: MachineRole,
  ageMs: number,
): ChangeProblem | undefined {
  const current = instancesOf(facts);
  const watched = Object.entries(baseline.components).filter(([, { ready }]) => ready);
  const problems = watched.flatMap(([name, before]): ChangeProblem[] => {
    const after = current[name];
    if (facts === undefined || after === undefined) {
      return [];
    }
    if (awaitsRestart(before, after)) {
      return [{ message: `${name} has not restarted with the new config` }];
    }
    // New CAs or a new endpoint restart the kubelet without changing its spec.
    if (!after.ready) {
      return after.spec !== before.spec || name === KUBELET ? [describeUnready(name, facts, baseline)] : [];
    }
    const isRestarting = name !== KUBELET && facts.runningContainers !== undefined && !runsAlone(facts, name);
    return isRestarting ? [{ message: `${name} is restarting` }] : [];
  });
  const failing = checksOf(facts, role).find(
    ({ type, status }) => baseline.passing.includes(type) && status !== 'True',
  );
  const problem =
    problems.find(({ isFinal }) => isFinal) ??
    apiServerOutage(baseline, facts, ageMs) ??
    findLostStatuses(baseline, facts) ??
    problems[0] ??
    (failing && { message: failing.message });
  const hasNewKubelet = current[KUBELET]?.instance !== baseline.components[KUBELET]?.instance;
  const lacksEvidence =
    (role === 'control-plane' && hasNewKubelet && facts?.runningContainers === undefined) ||
    watched.some(([name]) => current[name] === undefined) ||
    (isRollback !== true &&
      baseline.passing.includes(API_CHECK) &&
      baseline.components[API_SERVER]?.ready !== true &&
      !hasSamePods(baseline, facts));
  const delayMs = isRollback === true && role === 'control-plane' ? POD_STATUS_DELAY_MS : SPEC_DELAY_MS;
  const isEarly = ageMs < (lacksEvidence ? NO_EVIDENCE_WAIT_MS : delayMs);
  return problem ?? (isEarly ? { message: 'the new config may not be in effect yet' } : undefined);
}

/** Statuses that were stale before the change are unknown. Those that go stale after it count against it. */
const findLostStatuses = (
  { components }: Baseline,
  facts: MachineFacts | undefined,
): ChangeProblem | undefined =>
  facts?.podStatusesStale === true && API_SERVER in components ? { message: STALE_STATUSES } : undefined;

/** Whether Talos has no status of any control-plane pod, as when the kubelet has no serving certificate. */
export const lacksPodStatuses = (facts: MachineFacts | undefined): boolean =>
  Object.keys(facts?.staticPods ?? {}).length === 0;

export const NO_POD_STATUSES =
  "Talos cannot read the statuses of the control plane's pods; the kubelet may be waiting for its serving certificate";

/**
 * Whether a sound machine lacks its Node, which the cluster's users can cause. Only on a worker that the config rebooted,
 * or whose kubelet it changed, is that evidence against the config: it may have cut the kubelet off from the API.
 */
export function isNodeMissingForOtherReasons(
  { baseline }: ConfigChange,
  facts: MachineFacts | undefined,
  role: MachineRole,
): boolean {
  if (facts === undefined || !lacksNode(facts) || hasMachineFault(facts, role)) {
    return false;
  }
  const hasSameKubelet = instancesOf(facts)[KUBELET]?.spec === baseline.components[KUBELET]?.spec;
  return role === 'control-plane' || (hasSameKubelet && facts.bootId === baseline.bootId);
}

export const hasSamePods = ({ podSpecs = {} }: Baseline, facts: MachineFacts | undefined): boolean =>
  API_SERVER in podSpecs &&
  Object.entries(podSpecs).every(([name, spec]) => facts?.staticPodSpecs?.[name] === spec);

/**
 * Pod statuses cannot be trusted while no API server answers. The kubelet asks one to authorize Talos and caches the answer
 * for 5 minutes; after that, Talos keeps the last statuses it read, which may show a ready pod.
 */
function apiServerOutage(
  { passing, components }: Baseline,
  facts: MachineFacts | undefined,
  ageMs: number,
): ChangeProblem | undefined {
  const isDown = passing.includes(API_CHECK) && facts?.kubernetesReady === false;
  const hasChanged = facts?.staticPodSpecs?.[API_SERVER] !== components[API_SERVER]?.spec;
  if (!isDown || !hasChanged) {
    return undefined;
  }
  // Wait first, because the log may still show the errors of the previous config.
  if (facts.apiServerRejectsFlags === true && ageMs >= NO_EVIDENCE_WAIT_MS) {
    return { component: API_SERVER, message: `${API_SERVER} keeps crashing`, isFinal: true };
  }
  return facts.staticPods?.[API_SERVER] !== false
    ? { component: API_SERVER, message: `${API_SERVER} does not pass /readyz` }
    : undefined;
}

function describeUnready(component: string, facts: MachineFacts, { bootId }: Baseline): ChangeProblem {
  const { restarts = 0, waiting } = facts.containers?.[component] ?? {};
  // Crashes count only while the component's dependency (etcd or the API server) works.
  const keepsCrashing =
    component === API_SERVER
      ? restarts >= API_SERVER_CRASHES && facts.etcd?.leaderId !== undefined
      : restarts >= CLIENT_CRASHES && facts.kubernetesReady === true;
  // Restart counts survive a reboot, so they count only within the same boot.
  return keepsCrashing && waiting === 'CrashLoopBackOff' && facts.bootId === bootId
    ? { component, message: `${component} keeps crashing`, isFinal: true }
    : { component, message: `${component} is not ready${waiting === undefined ? '' : ` (${waiting})`}` };
}

function checksOf(
  facts: MachineFacts | undefined,
  role: MachineRole,
): readonly Omit<ConditionDraft, 'reason'>[] {
  const status = facts?.kubernetesReady === true ? 'True' : 'False';
  return [
    ...evaluateMachineConditions(facts, role),
    { type: API_CHECK, status, message: 'the API server does not pass /readyz' },
  ];
}
