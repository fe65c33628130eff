/** Looks at the machines of one cluster before its snapshot is built. A machine that does not answer is a fact, not an error. */
import type { SecretsBundle } from '../../domain/machine-config/secrets-bundle';
import { remember } from '../../domain/machine/machine-history';
import { isGone } from '../../domain/machine/machine-presence';
import { refuseImpostor } from '../../domain/machine/refuse-impostor';
import type { MachineView } from '../../domain/planner/cluster-snapshot';
import { limitFactsAge } from '../../domain/planner/limit-facts-age';
import { doMembersDisagree } from '../../domain/planner/observe-membership';
import type { ClusterNodes } from '../ports/cluster-nodes';
import type { TalosMachines } from '../ports/talos-machines';
import type { ClusterRows, MachineRow } from './cluster-rows';
import type { SeenFacts } from './cluster-store';
import { nodeNameOf } from '../../domain/machine/reported-names';

/** Kubernetes itself takes so long to give up a kubelet: before that its word says nothing. */
const SILENT_MS = 60_000;

export interface ProbeTerms {
  readonly now: () => Date;
  readonly secrets: SecretsBundle | undefined;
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
  const due = rows.machines.filter((m) =>
    isDue(m, terms.now(), limitFactsAge(m, { role: roleOf(m), isSettled })),
  );
  const look = (machines: readonly MachineRow[]): Promise<SeenFacts[]> =>
    Promise.all(
      machines.map(async (machine) => {
        const role = roleOf(machine);
        const { talosEndpoint, kubernetesEndpoint } = machine;
        const found = await talos.probe({
          talosEndpoint,
          kubernetesEndpoint,
          role,
          ...(terms.secrets && { secrets: terms.secrets }),
        });
        const facts = refuseImpostor(machine.id, found);
        const at = terms.now();
        return { machineId: machine.id, facts, history: remember(machine, facts, role, at), at };
      }),
    );
  const first = await look(due);
  const { machines } = withFacts(rows, first);
  // One was asked before a member joined or left, another after it: together, and once more, they mostly agree.
  const again = doMembersDisagree(machines) ? machines.filter((m) => !m.gone && m.facts?.etcd) : [];
  const seen = [
    ...first.filter((one) => !again.some(({ id }) => id === one.machineId)),
    ...(await look(again)),
  ];
  return withWordOfOthers(nodes, withFacts(rows, seen), seen, terms);
}

/** A machine that is silent to us may be well to everybody else: Kubernetes knows whether it hears of its kubelet. */
function withWordOfOthers(
  nodes: ClusterNodes,
  { machines }: ClusterRows,
  seen: readonly SeenFacts[],
  { secrets }: ProbeTerms,
): Promise<SeenFacts[]> {
  const peer = machines.find((m) => !m.gone && m.facts?.kubernetesReady === true);
  return Promise.all(
    seen.map(async (one) => {
      const { facts, history, at, machineId } = one;
      const since = history.unhealthySince ?? at;
      const isSilent = facts.contact === 'unreachable' && at.getTime() - since.getTime() >= SILENT_MS;
      const machine = machines.find((m) => m.id === machineId);
      if (!isSilent || machine === undefined || peer === undefined || secrets === undefined) {
        return one;
      }
      const via = { ...peer, role: 'control-plane', secrets } as const;
      const nodeReady = await nodes.isReady(via, nodeNameOf(machine)).catch(() => undefined);
      return nodeReady === undefined ? one : { ...one, facts: { ...facts, nodeReady } };
    }),
  );
}

/** What is of later than now was seen by another clock, or by this one before it was set: nobody knows how old it is. */
function isDue({ destroyed, factsAt }: MachineRow, now: Date, maxAgeMs: number): boolean {
  return (
    destroyed !== true && (factsAt === undefined || Math.abs(now.getTime() - factsAt.getTime()) >= maxAgeMs)
  );
}

/** The rows as they are with what was just seen. */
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
