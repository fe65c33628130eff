import { hasFlagError } from '../../domain/kubernetes/find-fatal-error';
import { trustedBundle } from '../../domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import type { MachineFacts } from '../../domain/machine/machine-facts';
import type { ConfiguredTarget, TalosTarget } from '../../reconcile/ports/talos-machines';
import { doesKubernetesAnswer, isKubernetesReady } from '../kubernetes/kubernetes-readiness';
import { isTransportFailure, wordsOf } from './call-failures';
import {
  gatherMachineFacts,
  hardware,
  machineStatus,
  schematic,
  systemDisk,
  talosVersion,
  maintenanceVersion,
} from './gather-machine-facts';
import { inspectTls } from './inspect-tls';
import { readLog } from './read-log';
import { splitEndpoint, TalosConnection, type ClientIdentity } from './talos-connection';

export interface ProbeTools {
  connect(secrets: SecretsBundle): Promise<TalosConnection>;
  /** The cached connection is of no use any more. */
  forget(secrets: SecretsBundle): void;
  kubernetesIdentity(secrets: SecretsBundle): Promise<ClientIdentity>;
}

/** A first contact that brings no answer must leave time to find out why. */
const CONTACT_SHARE = 0.6;
/** A process that was stopped, or got no processor, for so much of the time that a machine has looks again. */
const HUNG_SHARE = 0.4;
const BEAT_MS = 100;

/**
 * Looks at one machine: as its cluster first, as nobody when it does not know us. Never throws.
 *
 * Each part of the look has a time of its own, which begins when the machine is asked: a server that has just started signs
 * certificates first, and a machine that is well would be said not to answer.
 */
export async function probeMachine(
  target: TalosTarget,
  timeoutMs: number,
  tools: ProbeTools,
): Promise<MachineFacts> {
  const look = (): Promise<MachineFacts> =>
    probe(target, timeoutMs, tools).catch((error: unknown) => ({
      contact: 'unreachable',
      error: wordsOf(error),
    }));
  const rest = watchForRest();
  const facts = await look();
  // Answers that came while this process hung were not read in time: that says nothing of the machine.
  return rest.longestMs() < timeoutMs * HUNG_SHARE ? facts : look();
}

/** For how long at most this process did nothing since, in milliseconds. */
function watchForRest(): { longestMs(): number } {
  let [at, longest] = [performance.now(), 0];
  const beat = (): void => {
    const now = performance.now();
    longest = Math.max(longest, now - at);
    at = now;
  };
  const timer = setInterval(beat, BEAT_MS);
  return {
    longestMs: () => {
      clearInterval(timer);
      beat();
      return longest;
    },
  };
}

async function probe(target: TalosTarget, timeoutMs: number, tools: ProbeTools): Promise<MachineFacts> {
  const { secrets } = target;
  if (secrets === undefined) {
    return lookFromOutside(target, Date.now() + timeoutMs);
  }
  const first = await probeAsCluster({ ...target, secrets }, timeoutMs, tools);
  if (first.facts !== undefined) {
    return first.facts;
  }
  const deadline = Date.now() + timeoutMs * (1 - CONTACT_SHARE);
  const [seen, kubernetes] = await Promise.all([
    lookFromOutside(target, deadline),
    signOfLife({ ...target, secrets }, deadline, tools),
  ]);
  if (seen.contact !== 'unreachable' || !seen.isOurs) {
    return { ...withoutOwnership(seen, first.error), ...kubernetes };
  }
  // It is ours and listens: the connection at hand was a stale one, from before a restart.
  const second = await probeAsCluster({ ...target, secrets }, timeoutMs, tools);
  return second.facts ?? { contact: 'unreachable', error: second.error, ...kubernetes };
}

/** A machine whose Talos API hangs may still serve Kubernetes. */
async function signOfLife(
  { role, kubernetesEndpoint, secrets }: ConfiguredTarget,
  deadline: number,
  tools: ProbeTools,
): Promise<Pick<MachineFacts, 'kubernetesAnswers'>> {
  if (role !== 'control-plane') {
    return {};
  }
  const identity = await tools.kubernetesIdentity(secrets);
  const answers = await doesKubernetesAnswer({ ...splitEndpoint(kubernetesEndpoint), identity }, deadline);
  return answers ? { kubernetesAnswers: true } : {};
}

type Attempt = { readonly facts: MachineFacts } | { readonly facts?: undefined; readonly error: string };

async function probeAsCluster(
  target: ConfiguredTarget,
  timeoutMs: number,
  tools: ProbeTools,
): Promise<Attempt> {
  const connection = await tools.connect(target.secrets);
  let version = {};
  try {
    version = await talosVersion(connection, Date.now() + timeoutMs * CONTACT_SHARE);
  } catch (error) {
    if (isTransportFailure(error)) {
      tools.forget(target.secrets);
      return { error: wordsOf(error) };
    }
  }
  const [facts, kubernetes] = await Promise.all([
    gatherMachineFacts(connection, target.role, Date.now() + timeoutMs),
    kubernetesFacts(target, timeoutMs, tools),
  ]);
  const all: MachineFacts = { contact: 'configured', ...version, ...facts, ...kubernetes };
  return { facts: { ...all, ...(await apiServerLogFacts(connection, all, timeoutMs)) } };
}

/** Talos reads logs from the container runtime, so they stay current when pod statuses do not. */
async function apiServerLogFacts(
  connection: TalosConnection,
  { kubernetesReady, etcd, nodeName }: MachineFacts,
  timeoutMs: number,
): Promise<Pick<MachineFacts, 'apiServerRejectsFlags'>> {
  if (kubernetesReady !== false || etcd === undefined || nodeName === undefined) {
    return {};
  }
  const source = { component: 'kube-apiserver', nodeName, containerId: undefined };
  const log = await readLog(connection, source, Date.now() + timeoutMs).catch(() => '');
  return hasFlagError(log) ? { apiServerRejectsFlags: true } : {};
}

async function kubernetesFacts(
  { role, kubernetesEndpoint, secrets }: ConfiguredTarget,
  timeoutMs: number,
  tools: ProbeTools,
): Promise<Pick<MachineFacts, 'kubernetesReady'>> {
  if (role !== 'control-plane') {
    return {};
  }
  const identity = await tools.kubernetesIdentity(secrets);
  const asked = { ...splitEndpoint(kubernetesEndpoint), identity };
  return { kubernetesReady: await isKubernetesReady(asked, Date.now() + timeoutMs) };
}

type OutsideView = MachineFacts & { readonly isOurs: boolean };

async function lookFromOutside(
  { talosEndpoint, secrets }: TalosTarget,
  deadline: number,
): Promise<OutsideView> {
  const { door, isOurs, error } = await inspectTls(
    talosEndpoint,
    secrets && trustedBundle(secrets, 'os'),
    deadline,
  );
  switch (door) {
    case 'open':
      return { contact: 'maintenance', ...(await maintenanceFacts(talosEndpoint, deadline)), isOurs };
    case 'closed':
      return isOurs ? { contact: 'unreachable', error, isOurs } : { contact: 'foreign', error, isOurs };
    case 'silent':
      return { contact: 'unreachable', error, isOurs };
  }
}

async function maintenanceFacts(endpoint: string, deadline: number): Promise<Omit<MachineFacts, 'contact'>> {
  const connection = TalosConnection.unauthenticated(endpoint);
  try {
    const parts = [machineStatus, maintenanceVersion, schematic, systemDisk, hardware].map((ask) =>
      ask(connection, deadline),
    );
    const told = await Promise.all(parts.map((part) => part.catch(() => ({}))));
    return Object.assign({ stage: 'maintenance' as const }, ...told) as Omit<MachineFacts, 'contact'>;
  } finally {
    connection.close();
  }
}

function withoutOwnership({ isOurs: _, ...facts }: OutsideView, error: string): MachineFacts {
  return facts.contact === 'unreachable' ? { ...facts, error } : facts;
}
