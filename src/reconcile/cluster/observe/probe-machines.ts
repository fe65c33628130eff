/** Probes a cluster's machines before planning. An unreachable machine is a probe result, not an error. */
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import { needsLongDeadline } from '../../../domain/machines/long-probes';
import { afterUnplannedTime, remember, type HistoryLimits } from '../../../domain/machines/machine-history';
import { isTalosDown } from '../../../domain/machines/machine-outages';
import { isGone } from '../../../domain/machines/machine-presence';
import { refuseImpostor } from '../../../domain/machines/refuse-impostor';
import { discardStaleStatuses } from '../../../domain/machines/stale-statuses';
import type { MachineView } from '../../../domain/planner/model/cluster-snapshot';
import { isSteady, limitFactsAge } from '../../../domain/planner/observe/health/limit-facts-age';
import { doMembersDisagree } from '../../../domain/planner/observe/etcd/observe-membership';
import { ignoreLag } from '../../../domain/shared/worker-lags';
import type { ClusterNodes } from '../../ports/cluster-nodes';
import type { TalosMachines } from '../../ports/talos-machines';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { SeenFacts } from '../cluster-state.repository';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import { probeTargetsOf, roleOf, workersOf } from './probe-targets';

/** Kubernetes takes this long to mark a silent Node NotReady, so an earlier Ready status proves nothing. */
const SILENT_MS = 60_000;

/** About as long as an ordinary probe of a silent machine takes. */
const SAME_ROUND_MS = 5_000;

export interface ProbeTerms extends HistoryLimits {
  readonly now: () => Date;
  readonly secrets: SecretsBundle | undefined;
  /** For how long every reconcile has missed a probe. All machines then get a long deadline. */
  readonly unobservedMs?: number | undefined;
  readonly queuedMs?: number | undefined;
}

/** A probe's result, with the machine as it was known before. */
interface Probe extends SeenFacts {
  readonly machine: MachineRow;
  readonly role: MachineView['role'];
}

export interface ProbeResults {
  readonly seen: readonly SeenFacts[];
  /** False if a probe gave nothing, because this process lagged. */
  readonly isComplete: boolean;
}

interface ProbeTools {
  readonly talos: TalosMachines;
  readonly nodes: ClusterNodes;
}

/** Probes the machines whose facts are too old. */
export async function probeMachines(
  tools: ProbeTools,
  rows: ClusterRows,
  terms: ProbeTerms,
): Promise<ProbeResults> {
  const probes = new Probes(tools.talos, rows, terms);
  const isLong = (machine: MachineRow): boolean =>
    terms.unobservedMs !== undefined || needsLongDeadline(machine);
  const long = new Set(dueMachines(rows, terms.now()).filter(isLong));
  // The long probes go first, so that the others' facts do not age meanwhile.
  await probes.run([...long], isLong);
  const others = dueMachines(rows, terms.now()).filter((machine) => !long.has(machine));
  await probes.run([...others, ...probes.olderThan(SAME_ROUND_MS)], isLong);
  // etcd member lists can differ if membership changed between two probes, so probe once more.
  const machines = probes.machines();
  if (probes.isComplete && doMembersDisagree(machines)) {
    await probes.run(
      machines.filter((m) => !m.gone && m.facts?.etcd),
      isLong,
    );
  }
  return probes.finish(tools.nodes);
}

/** Probes one machine with a long deadline. */
export async function probeLong(
  tools: ProbeTools,
  rows: ClusterRows,
  machine: MachineRow,
  terms: ProbeTerms,
): Promise<ProbeResults> {
  const probes = new Probes(tools.talos, rows, terms);
  await probes.run([machine], () => true);
  return probes.finish(tools.nodes);
}

/** Whether a managed machine has begun to time out. One that stays down, starts or reboots says nothing about the load. */
export function hasNewTimeout(rows: ClusterRows, seen: readonly SeenFacts[]): boolean {
  const late = new Set(seen.flatMap(({ machineId, facts }) => (facts.timedOut === true ? machineId : [])));
  const shouldAnswer = (machine: MachineRow): boolean =>
    isSteady(machine, 'control-plane') && machine.upgrade === undefined && machine.facts?.timedOut !== true;
  return (
    rows.cluster.managed &&
    rows.machines.some((m) => late.has(m.id) && roleOf(rows, m) === 'control-plane' && shouldAnswer(m))
  );
}

/** Collects the latest probe of each machine. */
class Probes {
  /** The IDs of the machines whose latest probe gave nothing. */
  private readonly missed = new Set<string>();
  private readonly latest = new Map<string, Probe>();
  private readonly targetOf: ReturnType<typeof probeTargetsOf>;

  constructor(
    private readonly talos: TalosMachines,
    private readonly rows: ClusterRows,
    private readonly terms: ProbeTerms,
  ) {
    this.targetOf = probeTargetsOf(rows);
  }

  get isComplete(): boolean {
    return this.missed.size === 0;
  }

  async run(machines: readonly MachineRow[], isLong: (machine: MachineRow) => boolean): Promise<void> {
    const { now, secrets } = this.terms;
    const probe = async (machine: MachineRow): Promise<void> => {
      const target = {
        ...this.targetOf(machine, now()),
        ...(isLong(machine) && { hasLongDeadline: true }),
        ...(secrets && { secrets }),
      };
      const found = await this.talos.probe(target).catch(ignoreLag);
      if (found === undefined) {
        this.missed.add(machine.id);
        return;
      }
      const { role } = target;
      const facts = discardStaleStatuses(machine.history, refuseImpostor(machine.id, found));
      const at = now();
      const history = afterUnplannedTime(remember(machine, facts, role, at, this.terms), this.terms, at);
      this.missed.delete(machine.id);
      this.latest.set(machine.id, { machineId: machine.id, machine, role, facts, history, at });
    };
    await Promise.all(machines.map(probe));
  }

  async finish(nodes: ClusterNodes): Promise<ProbeResults> {
    const seen = await withNodeReadiness(nodes, this.rows, this.results(), this.terms);
    return { seen, isComplete: this.isComplete };
  }

  /** The machines that answered in time, but more than `ms` ago. */
  olderThan(ms: number): MachineRow[] {
    const nowMs = this.terms.now().getTime();
    return this.results()
      .filter(
        ({ at, facts }) => nowMs - at.getTime() > ms && (facts.timedOut ?? facts.answeredLate) === undefined,
      )
      .map(({ machine }) => machine);
  }

  private results(): Probe[] {
    return this.rows.machines.flatMap(({ id }) => this.latest.get(id) ?? []);
  }

  machines(): readonly MachineRow[] {
    return withFacts(this.rows, this.results()).machines;
  }
}

function dueMachines(rows: ClusterRows, now: Date): MachineRow[] {
  const { cluster, operations, machines } = rows;
  const isSettled =
    cluster.state === 'Ready' && cluster.observedGeneration === cluster.generation && operations.length === 0;
  const configuredMs = Math.max(0, ...workersOf(rows).map((m) => m.configAppliedAt?.getTime() ?? 0));
  return machines.filter(
    (m) =>
      !isHandedOver(rows, m) &&
      (isDue(m, now, limitFactsAge(m, { role: roleOf(rows, m), isSettled })) ||
        predatesWorkers(m, configuredMs)),
  );
}

/** Whether an API server was last probed before the cluster had workers, and so was not asked about CoreDNS. */
const predatesWorkers = ({ facts, factsAt }: MachineRow, workerConfiguredMs: number): boolean =>
  facts?.kubernetesReady === true &&
  facts.networkAddons === undefined &&
  factsAt !== undefined &&
  factsAt.getTime() < workerConfiguredMs;

/** For a machine that we cannot reach, asks Kubernetes whether its kubelet still reports. */
function withNodeReadiness(
  nodes: ClusterNodes,
  before: ClusterRows,
  seen: readonly Probe[],
  terms: ProbeTerms,
): Promise<SeenFacts[]> {
  const { secrets } = terms;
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
      const remembered = remember(machine, complete, role, at, terms);
      return { ...one, facts: complete, history: afterUnplannedTime(remembered, terms, at) };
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
  const byMachine = new Map(seen.map((one) => [one.machineId, one]));
  const machines = rows.machines.map((machine) => {
    const fresh = byMachine.get(machine.id);
    if (fresh === undefined) {
      return machine;
    }
    const next = { ...machine, facts: fresh.facts, history: fresh.history, factsAt: fresh.at };
    return { ...next, gone: isGone(next) };
  });
  return { ...rows, machines };
}
