/** The ways in which Quorate replaces a machine. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import type { Machine } from '../universe/machine';
import { sized, type NewCluster } from '../universe/orders';
import { withOtherClass } from '../workers/roll-pool';
import { failMachine } from './machine-faults';
import type { Phase } from './phases';

export interface Way {
  readonly cluster: NewCluster;
  readonly role: 'control-plane' | 'worker';
  readonly phases: readonly Phase[];
  /** A sync begins it. */
  readonly change?: (spec: ClusterSpec, cluster: LivingCluster) => ClusterSpec;
  /** A command or a fault begins it. */
  readonly begin?: (simulation: IncidentTarget, cluster: LivingCluster, old: Machine) => void | Promise<void>;
}

export const nextPatch = (version: string): string =>
  version.replace(/\d+$/, (patch) => String(Number(patch) + 1));

const addsFirst = (size: string) =>
  ({
    cluster: { size, workers: 0 },
    role: 'control-plane',
    phases: ['requested', 'installing', 'learner', 'voter', 'released', 'left'],
  }) as const;

const REMOVES_FIRST = {
  cluster: { size: 'm', workers: 0 },
  role: 'control-plane',
  phases: ['requested', 'installing', 'learner', 'voter'],
} as const;

const OF_WORKER = {
  cluster: { size: 'xs', workers: 1 },
  role: 'worker',
  phases: ['requested', 'installing', 'ready', 'released'],
} as const;

const replace: Way['begin'] = ({ orders }, { tenant, name }, { config }) =>
  orders.replace(tenant, name, config?.hostname);

const cutPower: Way['begin'] = ({ world }, _cluster, old) => failMachine(world, old, 'breaks');

export const WAYS = {
  'an upgrade': {
    ...addsFirst('xs'),
    change: (spec) => ({ ...spec, talosVersion: nextPatch(spec.talosVersion) }),
  },
  'a resize to s': { ...addsFirst('xs'), change: (spec) => sized(spec, 's') },
  'a resize to m': { ...addsFirst('xs'), change: (spec) => sized(spec, 'm') },
  'a resize of three members': { ...addsFirst('m'), change: (spec) => sized(spec, 'l') },
  'a move': {
    ...addsFirst('xs'),
    begin: ({ orders, world }, { tenant, name }) => orders.move(tenant, name, world.site('elsewhere')),
  },
  "a member's requested replacement": { ...REMOVES_FIRST, begin: replace },
  "a member's repair": { ...REMOVES_FIRST, begin: cutPower },
  'a change of class': { ...OF_WORKER, change: (spec, { tenant }) => withOtherClass(spec, tenant) },
  'a swap of pools': {
    ...OF_WORKER,
    change: (spec) => ({ ...spec, workers: spec.workers.map((pool) => ({ ...pool, name: 'new-workers' })) }),
  },
  "a worker's requested replacement": { ...OF_WORKER, begin: replace },
  "a worker's repair": { ...OF_WORKER, begin: cutPower },
} satisfies Readonly<Record<string, Way>>;

export type WayName = keyof typeof WAYS;
