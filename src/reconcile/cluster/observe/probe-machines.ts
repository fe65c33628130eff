/** Probes a cluster's machines before planning. An unreachable machine is a probe result, not an error. */
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import { remember } from '../../../domain/machines/machine-history';
import { isLasting, isTalosDown } from '../../../domain/machines/machine-outages';
import { isGone } from '../../../domain/machines/machine-presence';
import { refuseImpostor } from '../../../domain/machines/refuse-impostor';
import type { MachineView } from '../../../domain/planner/model/cluster-snapshot';
import { awaitsSlowApi } from '../../../domain/planner/observe/health/awaits-slow-api';
import { limitFactsAge } from '../../../domain/planner/observe/health/limit-facts-age';
import { doMembersDisagree } from '../../../domain/planner/observe/etcd/observe-membership';
import type { ClusterNodes } from '../../ports/cluster-nodes';
import type { TalosMachines, TalosTarget } from '../../ports/talos-machines';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { SeenFacts } from '../cluster-state.repository';
import { withFeaturesInForce } from '../config/reverted-patches';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import { requestsServingCertificates } from '../../../domain/metrics-server/serving-certificates';
import { agentsOutdatedSince } from '../../../domain/konnectivity/agent-settling';
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';

/** Kubernetes takes this long to mark a silent Node NotReady, so an earlier Ready status proves nothing. */
const SILENT_MS = 60_000;

/** Every machine has all others as peers, so a few workers are enough to find one that is cut off. */
const PEER_OBSERVERS = 10;

export interface ProbeTerms {
  readonly now: () => Date;
  readonly secrets: SecretsBundle | undefined;
  /** How long an outage takes to be confirmed; undefined for the default. */
  readonly outageLimitMs?: number | undefined;
}

/** A probe's result, with the machine as it was known before. */
interface Probe extends SeenFacts {
  readonly machine: MachineRow;
  readonly role: MachineView['role'];
}

export async function probeMachines(
  { talos, nodes }: { readonly talos: TalosMachines; readonly nodes: ClusterNodes },
  rows: ClusterRows,
  terms: ProbeTerms,
): Promise<SeenFacts[]> {
  const { cluster } = rows;
  const isSettled =
    cluster.state === 'Ready' &&
    cluster.observedGeneration === cluster.generation &&
    rows.operations.length === 0;
  const roleOf = ({ setId }: MachineRow): MachineView['role'] =>
    rows.sets.find(({ id }) => id === setId)?.role ?? 'worker';
  const workers = rows.machines.filter((m) => roleOf(m) === 'worker' && !m.gone);
  const members = rows.machines.filter(
    (m) => roleOf(m) === 'control-plane' && m.history.memberId !== undefined,
  );
  const due = rows.machines.filter(
    (m) =>
      !isHandedOver(rows, m) &&
      (isDue(m, terms.now(), limitFactsAge(m, { role: roleOf(m), isSettled })) ||
        predatesWorkers(m, workers)),
  );
  // The members' peers show which workers reach them without Quorate.
  const observers =
    cluster.managed && workers.length > 0
      ? [
          ...workers
            .map(({ id }) => id)
            .sort()
            .slice(0, PEER_OBSERVERS),
          ...members.map(({ id }) => id),
        ]
      : [];
  const servingNodes = servingNodesOf(rows);
  const look = (machines: readonly MachineRow[]): Promise<Probe[]> =>
    Promise.all(
      machines.map(async (machine) => {
        const role = roleOf(machine);
        const { talosEndpoint, kubernetesEndpoint } = machine;
        const found = await talos.probe({
          talosEndpoint,
          kubernetesEndpoint,
          role,
          ...(expectsMaintenance(machine) && { expectsMaintenance: true }),
          ...(awaitsSlowApi(machine, members) && { awaitsSlowApi: true }),
          ...(usesKonnectivity(withFeaturesInForce(rows)) && {
            konnectivity: true,
            agentNode: agentNodeOf(rows),
            watchesAgents: agentsOutdatedSince(cluster.conditions) !== undefined,
          }),
          ...(workers.length > 0 && { hasWorkers: true, servingNodes }),
          ...(cluster.managed && role === 'control-plane' && { hasOnlySystemVolumes: true }),
          ...(observers.includes(machine.id) && { watchesPeers: true }),
          ...(role === 'control-plane' && restartsComponents(machine) && { watchesContainers: true }),
          ...(cluster.restore !== undefined && { watchesRootCa: true }),
          ...rotationTerms(rows),
          ...memoryTerms(machine, terms.now()),
          ...(terms.secrets && { secrets: terms.secrets }),
        });
        const facts = refuseImpostor(machine.id, found);
        const at = terms.now();
        return {
          machineId: machine.id,
          machine,
          role,
          facts,
          history: remember(machine, facts, role, at, terms.outageLimitMs),
          at,
        };
      }),
    );
  const first = await look(due);
  const { machines } = withFacts(rows, first);
  // etcd member lists can differ if membership changed between two probes, so probe once more.
  const again = doMembersDisagree(machines) ? machines.filter((m) => !m.gone && m.facts?.etcd) : [];
  const seen = [
    ...first.filter((one) => !again.some(({ id }) => id === one.machineId)),
    ...(await look(again)),
  ];
  return withNodeReadiness(nodes, rows, seen, terms);
}

function rotationTerms(rows: ClusterRows): Pick<TalosTarget, 'watchesChain' | 'distrustsOldKubelets'> {
  const { crossSignedFrom, nodes } = rows.cluster.credentials ?? {};
  return {
    ...(crossSignedFrom !== undefined &&
      usesKonnectivity(withFeaturesInForce(rows)) && { watchesChain: true }),
    ...(nodes?.renewals === 'blocked' && { distrustsOldKubelets: true }),
  };
}

/** Full memory is an outage of its own, which must be confirmed before the first repair is due. */
function memoryTerms({ history }: MachineRow, now: Date): Pick<TalosTarget, 'watchesMemory'> {
  const { serving } = history.outages ?? {};
  const isDown = serving !== undefined && isLasting(serving, now);
  return isDown || history.overloadedAt !== undefined ? { watchesMemory: true } : {};
}

function workersOf({ sets, machines }: ClusterRows): MachineRow[] {
  const pools = new Set(sets.flatMap(({ id, role }) => (role === 'worker' ? id : [])));
  return machines.filter(({ setId, gone }) => pools.has(setId) && !gone);
}

/** The workers' Nodes, if Quorate approves their serving certificates. */
export const servingNodesOf = (rows: ClusterRows): string[] | undefined =>
  requestsServingCertificates(rows.cluster.spec) ? workersOf(rows).map(nodeNameOf) : undefined;

/** The Node of a ready worker, if the API servers reach it through konnectivity. */
export function agentNodeOf(rows: ClusterRows): string | undefined {
  const worker = workersOf(rows).find(({ facts }) => facts?.nodeReady === true);
  return worker && usesKonnectivity(withFeaturesInForce(rows)) ? nodeNameOf(worker) : undefined;
}

const restartsComponents = ({ kubernetes, configChange }: MachineRow): boolean =>
  kubernetes?.sent !== undefined || configChange !== undefined;

/** Whether an API server was last probed before the cluster had workers, and so was not asked about CoreDNS. */
const predatesWorkers = ({ facts, factsAt }: MachineRow, workers: readonly MachineRow[]): boolean =>
  facts?.kubernetesReady === true &&
  facts.networkAddons === undefined &&
  factsAt !== undefined &&
  workers.some(({ configAppliedAt }) => configAppliedAt !== undefined && configAppliedAt > factsAt);

/** Whether a machine is probably in maintenance mode: new or reset. False if unreachable, to avoid a second timeout. */
const expectsMaintenance = ({ facts, configAppliedAt, resetSentAt }: MachineRow): boolean =>
  resetSentAt === undefined
    ? configAppliedAt === undefined && (facts === undefined || facts.contact === 'maintenance')
    : facts?.contact !== 'unreachable';

/** For a machine that we cannot reach, asks Kubernetes whether its kubelet still reports. */
function withNodeReadiness(
  nodes: ClusterNodes,
  before: ClusterRows,
  seen: readonly Probe[],
  { secrets, outageLimitMs }: ProbeTerms,
): Promise<SeenFacts[]> {
  const { machines } = withFacts(before, seen);
  const peer = machines.find((m) => !m.gone && m.facts?.kubernetesReady === true);
  return Promise.all(
    seen.map(async ({ machine, role, ...one }) => {
      const { facts, history, at, machineId } = one;
      const since = history.unhealthySince ?? at;
      const isSilent = isTalosDown(facts) && at.getTime() - since.getTime() >= SILENT_MS;
      if (!isSilent || peer === undefined || secrets === undefined) {
        return one;
      }
      const via = { ...peer, role: 'control-plane', secrets } as const;
      // A failed lookup must neither make a Node that was Ready look lost, nor prolong its outage.
      const known = before.machines.find((m) => m.id === machineId)?.facts;
      const nodeReady = await nodes
        .isReady(via, nodeNameOf(machine))
        // People often delete the Node of a dead worker.
        .then(
          (isReady) => isReady ?? (role === 'worker' && history.healthyAt !== undefined ? false : undefined),
        )
        .catch(() => (known && isTalosDown(known) && known.nodeReady === true ? true : undefined));
      if (nodeReady === undefined) {
        return one;
      }
      // The history needs Kubernetes's answer too, or it would never confirm the outage of a dead machine's Node.
      const complete = { ...facts, nodeReady };
      return { ...one, facts: complete, history: remember(machine, complete, role, at, outageLimitMs) };
    }),
  );
}

/** Whether a deleted cluster's machine is wiped and its provider may destroy it. It then needs no more probes. */
const isHandedOver = (
  { cluster, requests }: ClusterRows,
  { facts, requestId, resetSentAt }: MachineRow,
): boolean =>
  cluster.deleteRequestedAt !== undefined &&
  resetSentAt !== undefined &&
  facts?.contact === 'maintenance' &&
  requests.some(({ id, gateOpenedAt }) => id === requestId && gateOpenedAt !== undefined);

/** Probe results with a future timestamp come from a skewed clock, and count as stale. */
function isDue({ destroyed, factsAt, eventAt }: MachineRow, now: Date, maxAgeMs: number): boolean {
  return (
    destroyed !== true &&
    (factsAt === undefined ||
      factsAt < (eventAt ?? factsAt) ||
      Math.abs(now.getTime() - factsAt.getTime()) >= maxAgeMs)
  );
}

export function withFacts(rows: ClusterRows, seen: readonly SeenFacts[]): ClusterRows {
  const machines = rows.machines.map((machine) => {
    const fresh = seen.find((s) => s.machineId === machine.id);
    if (fresh === undefined) {
      return machine;
    }
    const next = { ...machine, facts: fresh.facts, history: fresh.history, factsAt: fresh.at };
    return { ...next, gone: isGone(next) };
  });
  return { ...rows, machines };
}
