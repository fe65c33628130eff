/**
 * Tracks how far a starting machine has come. Each milestone counts once and their number is fixed, so neither a boot
 * loop nor a flapping service can postpone the startup timeout for ever.
 */
import { z } from 'zod';
import { evaluateMachineHealth, type MachineRole } from './evaluate-machine-health';
import type { MachineFacts } from './machine-facts';
import type { Stored } from '../shared/stored';

/** The default of `MACHINE_STARTUP_MINUTES`: how long a starting machine may go without progress. */
export const STARTUP_LIMIT_MS = 20 * 60_000;

export const StartupProgress = z.object({
  /** The milestones that the machine has reached. Absent once it is healthy. */
  milestones: z.array(z.string()).optional(),
  /** When the machine last reached a new milestone. */
  progressAt: z.date().optional(),
});
export type StartupProgress = Stored<typeof StartupProgress>;

type Milestone = readonly [name: string, isReached: (facts: MachineFacts) => boolean];

const SERVICES = ['cri', 'trustd', 'kubelet', 'etcd'];
export const STATIC_PODS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

const MILESTONES: readonly Milestone[] = [
  ['installing', ({ stage }) => stage === 'installing'],
  ['booting', ({ stage }) => stage === 'booting'],
  ['running', ({ stage }) => stage === 'running'],
  ...SERVICES.flatMap((id): Milestone[] => [
    [`${id} started`, ({ services }) => services?.[id]?.state === 'Running'],
    [`${id} healthy`, ({ services }) => services?.[id]?.healthy === true],
  ]),
  ['etcd member', ({ etcd }) => etcd !== undefined],
  ['etcd voter', ({ etcd }) => etcd?.isLearner === false],
  ...STATIC_PODS.flatMap((name): Milestone[] => [
    [`${name} started`, ({ containers }) => containers?.[name]?.id !== undefined],
    [`${name} ready`, ({ staticPods }) => staticPods?.[name] === true],
  ]),
  ['node registered', ({ nodeReady }) => nodeReady !== undefined],
  ['node ready', ({ nodeReady }) => nodeReady === true],
];

/** Adds the milestones that a probe shows for the first time. */
export function advanceStartup(
  { milestones = [], progressAt }: StartupProgress,
  facts: MachineFacts,
  role: MachineRole,
  at: Date,
): StartupProgress {
  if (evaluateMachineHealth(facts, role).status === 'True') {
    return {};
  }
  const added = MILESTONES.filter(([name, isReached]) => isReached(facts) && !milestones.includes(name));
  return added.length === 0
    ? { milestones, ...(progressAt && { progressAt }) }
    : { milestones: [...milestones, ...added.map(([name]) => name)], progressAt: at };
}
