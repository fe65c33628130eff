/** The commands that people send to a cluster whose bad release or patch nobody corrects. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { isWithin, kubernetesRange } from '../../../src/domain/versions/kubernetes-range';
import { compareVersions } from '../../../src/domain/versions/parse-version';
import { SHIPPED_RELEASES } from '../../../src/domain/versions/shipped-releases';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { retryIfAdvised } from '../interventions';
import { nextPatch } from '../replacements/ways';
import { patched, sized } from '../universe/orders';
import type { SeededRandom } from '../universe/seeded-random';
import type { World } from '../universe/world';
import { abortUpgrade, findOpenUpgrade, returnToRelease, withdrawRelease } from './giving-up';
import {
  configuredMachines,
  demandsOfSync,
  hasNewAuthority,
  hasRestoredEtcd,
  type Demand,
} from './running-changes';

export interface Command {
  readonly send: () => Promise<void>;
  /** What the machines run once it has completed. A command that acts on the bad change itself promises nothing. */
  readonly demands: readonly Demand[];
}

/** Undefined if the command makes no sense for the cluster. */
type Prepare = (simulation: IncidentTarget, cluster: LivingCluster) => Command | undefined;

const syncing =
  (revise: (spec: ClusterSpec) => ClusterSpec): Prepare =>
  ({ world, orders }, { tenant, name }) => {
    const before = world.clusterNamed(name)?.['spec'] as ClusterSpec;
    const after = revise(before);
    // A repeated sync keeps what a remedy has changed in the template.
    const { patches, kubernetesVersion, controlPlane } = after;
    const repeat = (spec: ClusterSpec): ClusterSpec => ({
      ...spec,
      patches: patches === before.patches ? spec.patches : patches,
      kubernetesVersion,
      controlPlane: { ...spec.controlPlane, source: controlPlane.source },
    });
    return { send: () => orders.change(tenant, name, repeat), demands: demandsOfSync(world, before, after) };
  };

const promisingNothing =
  (send: typeof abortUpgrade): Prepare =>
  (simulation, cluster) => ({ send: () => send(simulation, cluster), demands: [] });

function withOtherSize(spec: ClusterSpec): ClusterSpec {
  const { source } = spec.controlPlane;
  const size = source.kind === 'managed' ? source.size : '';
  return sized(spec, { xs: 's', s: 'xs', m: 'l' }[size] ?? 'm');
}

/** A version that only the bad release supports is out of reach, so the person asks for one that the machines can run. */
function withNextKubernetes(world: World, spec: ClusterSpec): ClusterSpec {
  const machines = configuredMachines(world, world.clusterNamed(spec.name)?.['id']);
  const isSupported = machines
    .flatMap(({ talosVersion }) => kubernetesRange(talosVersion, { catalogue: SHIPPED_RELEASES }) ?? [])
    .every((range) => isWithin(range, spec.kubernetesVersion));
  const running = machines
    .flatMap(({ kubernetes }) => Object.values(kubernetes.versions))
    .sort(compareVersions);
  const base = isSupported ? undefined : running.at(-1);
  return { ...spec, kubernetesVersion: nextPatch(base ?? spec.kubernetesVersion) };
}

export const LATER_COMMANDS = {
  patch: syncing((spec) => patched(spec, 100, false)),
  rebootPatch: syncing((spec) => patched(spec, 101, true)),
  upgradeKubernetes: (simulation, cluster) =>
    syncing((spec) => withNextKubernetes(simulation.world, spec))(simulation, cluster),
  resize: syncing(withOtherSize),
  rotateCa: ({ world, orders }, { tenant, name }) => ({
    send: () => orders.rotateCa(tenant, name),
    demands: [hasNewAuthority(world, world.clusterNamed(name)?.['id'])],
  }),
  restore: ({ world, orders }, { tenant, name }) => ({
    send: () => orders.restore(tenant, name),
    demands: [hasRestoredEtcd(world)],
  }),
  move: ({ world, orders }, { tenant, name }) => {
    const spare = world.site('spare');
    const isMetBy: Demand['isMetBy'] = (machine) => !machine.isControlPlane || machine.providerId === spare;
    return { send: () => orders.move(tenant, name, spare), demands: [{ what: 'the move', isMetBy }] };
  },
  /** It must be accepted if every machine runs the earlier release. */
  returnToRelease: (simulation, cluster) => {
    const { world } = simulation;
    const from = findOpenUpgrade(world, cluster.name)?.from;
    const machines = configuredMachines(world, world.clusterNamed(cluster.name)?.['id']);
    const isMetBy = (): boolean => findOpenUpgrade(world, cluster.name) === undefined;
    return machines.every(({ talosVersion }) => talosVersion === from)
      ? {
          send: () => returnToRelease(simulation, cluster),
          demands: [{ what: 'a template of its release', isMetBy }],
        }
      : undefined;
  },
  abort: promisingNothing(abortUpgrade),
  withdraw: promisingNothing(withdrawRelease),
  retry: promisingNothing(({ orders }, { tenant, name }) => orders.retryUpgrade(tenant, name)),
  advisedRetry: promisingNothing(retryIfAdvised),
} satisfies Readonly<Record<string, Prepare>>;

export type LaterCommand = keyof typeof LATER_COMMANDS;

const ON_BAD_CHANGE: readonly LaterCommand[] = ['abort', 'withdraw', 'retry', 'advisedRetry'];
const OTHERS = (Object.keys(LATER_COMMANDS) as LaterCommand[]).filter((one) => !ON_BAD_CHANGE.includes(one));

/** Three of four bad changes are never corrected. People then send another command, and sometimes first act on the change. */
export function drawAftermath(random: SeededRandom): { readonly neverFixed?: readonly LaterCommand[] } {
  if (random.chance(0.25)) {
    return {};
  }
  const first = ON_BAD_CHANGE.filter(() => random.chance(0.15));
  return { neverFixed: [...first, random.pick(OTHERS) ?? 'patch'] };
}
