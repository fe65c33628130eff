/** A machine is replaced. In one phase something fails, and a person then sends a command. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { lasting, type IncidentTarget } from '../incident-target';
import { INCIDENTS, type IncidentKind } from '../incidents';
import { withBadPatch, withBadRelease } from '../outcomes/bad-changes';
import type { Breakage } from '../universe/breakages';
import { failMachine, type MachineFault } from './machine-faults';
import { FAULT_NOTICE_MS, inPhase, machinesOf, type Pair, type Phase } from './phases';
import { WAYS, type Way, type WayName } from './ways';

/** A bad release or patch comes with the replacement, whatever the phase of the command. */
export type Fault =
  | { readonly of: keyof Pair; readonly kind: MachineFault }
  | { readonly of: 'release' | 'patch'; readonly kind: Breakage };

export interface ReplacementCase {
  readonly way: WayName;
  readonly phase: Phase;
  readonly fault: Fault;
  readonly command?: { readonly kind: IncidentKind; readonly luck: number };
}

/** A person reacts before Quorate has confirmed the fault. */
const REACTION_MS = 40_000;

function spoil(spec: ClusterSpec, fault: Fault): ClusterSpec {
  if (fault.of === 'release') {
    return withBadRelease(spec, fault.kind);
  }
  return fault.of === 'patch' ? withBadPatch(spec, fault.kind) : spec;
}

export async function replaceUnderFault(
  simulation: IncidentTarget,
  { way: wayName, phase, fault, command }: ReplacementCase,
): Promise<void> {
  const { world, orders, clusters } = simulation;
  const way: Way = WAYS[wayName];
  const [cluster] = clusters;
  const [old, ...others] = machinesOf(world, cluster?.name ?? '', way.role);
  if (cluster === undefined || old === undefined) {
    world.break(`the cluster has no machine for ${wayName}`);
    return;
  }
  const sync = (): Promise<void> =>
    orders.change(cluster.tenant, cluster.name, (spec) => spoil(way.change?.(spec, cluster) ?? spec, fault));
  if (way.change === undefined && (fault.of === 'release' || fault.of === 'patch')) {
    inPhase(simulation, [old, ...others], 'requested', sync);
  }
  inPhase(simulation, [old, ...others], phase, (pair) => {
    world.note('--', phase);
    if (fault.of === 'old' || fault.of === 'successor') {
      failMachine(world, pair[fault.of], fault.kind);
    }
    if (command !== undefined) {
      lasting(simulation, REACTION_MS + FAULT_NOTICE_MS);
      world.clock.after(REACTION_MS, () => {
        world.note('--', command.kind);
        void INCIDENTS[command.kind](simulation, command.luck);
      });
    }
  });
  await (way.begin === undefined ? sync() : way.begin(simulation, cluster, old));
}
