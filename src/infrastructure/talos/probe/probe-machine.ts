import { quote } from '../../../domain/checks/check-report';
import { redactMessage } from '../../../domain/machine-config/secrets/redact-message';
import { readConfig } from '../machine-config-calls';
import { findFatalError, hasFlagError } from '../../../domain/kubernetes/find-fatal-error';
import { trustedBundle } from '../../../domain/machine-config/secrets/rotate-cas';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { isRecentKill } from '../../../domain/machines/memory-overload';
import type { ConfiguredTarget, TalosTarget } from '../../../reconcile/ports/talos-machines';
import { doesKubernetesAnswer, isKubernetesReady } from '../../kubernetes/kubernetes-readiness';
import { isTransportFailure, messageOf } from '../connection/call-failures';
import {
  gatherMachineFacts,
  hardware,
  machineStatus,
  systemDisk,
  bootId,
  maintenanceVersion,
} from './gather-machine-facts';
import { listOfferedPods, runningContainers, staticPodSpecs } from './gather-components';
import { apiServerOf, kubernetesFacts } from './gather-kubernetes-facts';
import { inspectTls } from './inspect-tls';
import { listContainers } from './list-containers';
import { readLog } from '../read-log';
import { readAffiliates } from './read-affiliates';
import { memoryFacts } from './read-memory';
import { readNetwork, readPeersUp } from './read-network';
import { rotationFacts } from './read-rotation';
import { schematicFacts } from '../read-running-image';
import { splitEndpoint, observeLink } from '../../../platform/network/machine-dialer';
import { TalosConnection } from '../connection/talos-connection';
import type { ClientIdentities } from '../connection/client-identities';
import { withConnection } from '../connection/shared-connections';
import { CallTimer } from '../connection/call-timer';
import { WorkerLags } from '../../../domain/shared/worker-lags';

/** The share of the timeout for the first attempt. The rest is for diagnosis. */
const CONTACT_SHARE = 0.6;
const DIAGNOSIS_SHARE = 1 - CONTACT_SHARE;
/** How many probe timeouts an API server gets for a sign of life when the caller waits for a slow one. */
const SLOW_API_TIMEOUTS = 3;
/** Go's TLS server sends this alert for a client certificate that has expired, or is not valid yet. */
const OUTSIDE_VALIDITY = /alert certificate expired/i;

/**
 * Probes one machine with its cluster's credentials, then without any. Each phase's timeout starts at its call, so that
 * time spent signing certificates does not make a healthy machine look unreachable.
 * @throws WorkerLags, and nothing else. The connection then stays open, and no diagnosis follows.
 */
export async function probeMachine(
  target: TalosTarget,
  timeoutMs: number,
  identities: ClientIdentities,
): Promise<MachineFacts> {
  const timer = new CallTimer(timeoutMs, target.hasLongDeadline);
  const facts = await probe(target, timer, identities).catch((error: unknown): MachineFacts => {
    if (error instanceof WorkerLags) {
      throw error;
    }
    return { contact: 'unreachable', error: messageOf(error) };
  });
  // A connection that fails late is no answer.
  const { answeredLate, ...timing } = timer.facts;
  const isSlow = answeredLate === true && timing.timedOut !== true && facts.contact !== 'unreachable';
  return withLinkState(target, { ...facts, ...timing, ...(isSlow && { answeredLate }) });
}

async function withLinkState({ talosEndpoint }: TalosTarget, facts: MachineFacts): Promise<MachineFacts> {
  const link =
    facts.contact === 'unreachable' ? await observeLink(splitEndpoint(talosEndpoint).host) : undefined;
  return link === undefined ? facts : { ...facts, link };
}

async function probe(
  target: TalosTarget,
  timer: CallTimer,
  identities: ClientIdentities,
): Promise<MachineFacts> {
  const { secrets, talosEndpoint, expectsMaintenance } = target;
  // Only maintenance mode serves callers without a certificate. Trying that first saves two handshakes.
  const open =
    expectsMaintenance === true
      ? await timer.run((deadline) => maintenanceFacts(talosEndpoint, deadline), DIAGNOSIS_SHARE)
      : undefined;
  if (open?.isComplete === true) {
    return open.facts;
  }
  if (secrets === undefined) {
    return timer.run((deadline) => probeWithoutCredentials(target, deadline));
  }
  const first = await probeAsCluster({ ...target, secrets }, timer, identities);
  if (first.facts !== undefined) {
    return first.facts;
  }
  const [seen, kubernetes] = await Promise.all([
    timer.run((deadline) => probeWithoutCredentials(target, deadline), DIAGNOSIS_SHARE),
    signOfLife({ ...target, secrets }, timer, identities),
  ]);
  if (seen.contact !== 'unreachable' || !seen.isOurs || seen.certificateFault !== undefined) {
    return { ...withoutOwnership(seen, first.error), ...kubernetes };
  }
  // The machine belongs to this cluster and is listening, so the old connection was stale.
  const second = await probeAsCluster({ ...target, secrets }, timer, identities);
  if (second.facts !== undefined) {
    return second.facts;
  }
  const fault = OUTSIDE_VALIDITY.test(second.error) && { certificateFault: { is: 'refused' } as const };
  return { contact: 'unreachable', error: second.error, ...fault, ...kubernetes };
}

/** A machine whose Talos API hangs may still serve Kubernetes. */
async function signOfLife(
  target: ConfiguredTarget,
  timer: CallTimer,
  identities: ClientIdentities,
): Promise<Pick<MachineFacts, 'kubernetesAnswers' | 'kubernetesServes'>> {
  if (target.role !== 'control-plane') {
    return {};
  }
  const identity = await identities.kubernetesAdmin(target.secrets);
  const ask = (deadline: number): Promise<[boolean, boolean]> => {
    const asked = apiServerOf(target, identity, deadline);
    return Promise.all([doesKubernetesAnswer(asked, deadline), isKubernetesReady(asked, deadline)]);
  };
  const [answers, serves] = await timer.run(
    ask,
    target.awaitsSlowApi === true ? SLOW_API_TIMEOUTS : DIAGNOSIS_SHARE,
  );
  return {
    ...((answers || serves) && { kubernetesAnswers: true }),
    ...(serves && { kubernetesServes: true }),
  };
}

type Attempt = { readonly facts: MachineFacts } | { readonly facts?: undefined; readonly error: string };

async function probeAsCluster(
  target: ConfiguredTarget,
  timer: CallTimer,
  identities: ClientIdentities,
): Promise<Attempt> {
  const identity = await identities.talosAdmin(target.secrets);
  return withConnection(target.talosEndpoint, identity, async (connection, discard) => {
    let boot = {};
    try {
      boot = await timer.run((deadline) => bootId(connection, deadline), CONTACT_SHARE);
    } catch (error) {
      if (error instanceof WorkerLags) {
        throw error;
      }
      if (isTransportFailure(error)) {
        discard();
        return { error: messageOf(error) };
      }
    }
    return { facts: await configuredFacts(connection, target, boot, timer, identities) };
  });
}

async function configuredFacts(
  connection: TalosConnection,
  target: ConfiguredTarget,
  boot: Pick<MachineFacts, 'bootId'>,
  timer: CallTimer,
  identities: ClientIdentities,
): Promise<MachineFacts> {
  const isMember = target.role === 'control-plane';
  const identity = isMember ? await identities.kubernetesAdmin(target.secrets) : undefined;
  // This comes before /readyz, so that the answer cannot be from an API server that the list no longer has.
  const containers =
    target.watchesContainers === true
      ? await timer.run((deadline) => listContainers(connection, deadline).catch(() => undefined))
      : undefined;
  const all = await timer.run(async (deadline): Promise<MachineFacts> => {
    const offered = isMember ? listOfferedPods(connection, deadline) : Promise.resolve([]);
    const [facts, specs, kubernetes, peers, rotation] = await Promise.all([
      gatherMachineFacts(connection, target, boot, deadline),
      offered.then(staticPodSpecs),
      identity === undefined ? {} : kubernetesFacts(offered, target, identity, deadline),
      target.watchesPeers === true ? readPeersUp(connection, deadline).catch(() => ({})) : {},
      rotationFacts(connection, target, deadline),
    ]);
    return { contact: 'configured', ...facts, ...specs, ...kubernetes, ...peers, ...rotation };
  });
  const lacksLeader = isMember && all.etcd?.leaderId === undefined;
  const [log, affiliates, memory] = await Promise.all([
    apiServerLogFacts(connection, all, timer),
    lacksLeader ? timer.run((deadline) => readAffiliates(connection, deadline).catch(() => ({}))) : {},
    mayLackMemory(target, all) ? timer.run((deadline) => memoryFacts(connection, deadline)) : {},
  ]);
  return { ...all, ...(containers && runningContainers(containers, all)), ...log, ...affiliates, ...memory };
}

/** The kernel log is long, so it is read only on suspicion. */
function mayLackMemory(
  { watchesMemory }: TalosTarget,
  { containers, staticPodSpecs }: MachineFacts,
): boolean {
  const { killedAt } = containers?.['kube-apiserver'] ?? {};
  const wasKilled = killedAt !== undefined && isRecentKill(killedAt, new Date());
  return wasKilled || (watchesMemory === true && staticPodSpecs !== undefined);
}

/** Talos reads logs from the container runtime, so they stay current when pod statuses do not. */
async function apiServerLogFacts(
  connection: TalosConnection,
  { kubernetesReady, etcd, nodeName }: MachineFacts,
  timer: CallTimer,
): Promise<Pick<MachineFacts, 'apiServerRejectsFlags' | 'apiServerError'>> {
  if (kubernetesReady !== false || etcd === undefined || nodeName === undefined) {
    return {};
  }
  const source = { component: 'kube-apiserver', nodeName };
  const log = await timer.run((deadline) => readLog(connection, source, deadline).catch(() => ''));
  if (!hasFlagError(log)) {
    return {};
  }
  const config = await timer.run((deadline) => readConfig(connection, deadline).catch(() => undefined));
  const error = config === undefined ? undefined : findFatalError(redactMessage(log, config));
  return { apiServerRejectsFlags: true, ...(error !== undefined && { apiServerError: quote(error) }) };
}

type OutsideView = MachineFacts & { readonly isOurs: boolean };

async function probeWithoutCredentials(
  { talosEndpoint, secrets }: TalosTarget,
  deadline: number,
): Promise<OutsideView> {
  const { access, isOurs, certificateFault, error } = await inspectTls(
    talosEndpoint,
    secrets && trustedBundle(secrets, 'os'),
    deadline,
  );
  switch (access) {
    case 'open':
      return { ...(await maintenanceFacts(talosEndpoint, deadline)).facts, isOurs };
    case 'closed':
      return isOurs
        ? { contact: 'unreachable', error, isOurs, ...(certificateFault && { certificateFault }) }
        : { contact: 'foreign', error, isOurs };
    case 'silent':
      return { contact: 'unreachable', error, isOurs };
  }
}

async function maintenanceFacts(
  endpoint: string,
  deadline: number,
): Promise<{ readonly facts: MachineFacts; readonly isComplete: boolean }> {
  return TalosConnection.unauthenticated(endpoint).closeAfter(async (connection) => {
    const parts = [machineStatus, maintenanceVersion, schematicFacts, systemDisk, hardware].map((ask) =>
      ask(connection, deadline),
    );
    const [network, ...answers] = await Promise.all(
      [readNetwork(connection, deadline, 'routed'), ...parts].map((part) => part.catch(() => undefined)),
    );
    return {
      facts: Object.assign(
        { contact: 'maintenance', stage: 'maintenance' },
        network,
        ...answers,
      ) as MachineFacts,
      isComplete: !answers.includes(undefined),
    };
  });
}

function withoutOwnership({ isOurs: _, ...facts }: OutsideView, error: string): MachineFacts {
  return facts.contact === 'unreachable' ? { ...facts, error } : facts;
}
