/** Preflight checks for an upgrade preview, based on the cluster's stored status. */
import type { Condition } from '../shared/condition';
import type { Hold } from '../shared/hold';

export interface PreflightMachine {
  readonly name: string;
  readonly setName: string;
  readonly role: string;
  readonly ready: boolean;
}

export interface Preflight {
  readonly conditions: readonly Condition[];
  readonly machines: readonly PreflightMachine[];
  /** Pauses of the cluster or of its upgrades. */
  readonly holds: readonly Hold[];
}

/** `waits`: the upgrade starts once this check passes. `warning`: it starts anyway. */
export interface PreflightCheck {
  readonly name: string;
  readonly status: 'passed' | 'waits' | 'warning';
  readonly message: string;
}

/** Conditions that the planner waits for before it touches a machine. */
const NEEDED = [
  'EtcdHealthy',
  'APIServerAvailable',
  'ControlPlaneReady',
  'ConfigAccepted',
  'ControlPlaneSized',
];

export function preflightUpgrade({ conditions, machines, holds }: Preflight): PreflightCheck[] {
  const unready = machines.filter((m) => m.role === 'worker' && !m.ready).map((m) => m.name);
  return [
    ...NEEDED.map((name): PreflightCheck => {
      const found = conditions.find(({ type }) => type === name);
      const status = found?.status === 'True' ? 'passed' : 'waits';
      return { name, status, message: found?.message ?? 'not checked yet' };
    }),
    {
      name: 'WorkersReady',
      status: unready.length === 0 ? 'passed' : 'warning',
      message:
        unready.length === 0
          ? 'every worker is ready'
          : `not ready, will be upgraded once ready: ${unready.join(', ')}`,
    },
    {
      name: 'NotHeld',
      status: holds.length === 0 ? 'passed' : 'waits',
      message:
        holds.map(({ by, reason }) => `paused by ${by}: ${reason}`).join('; ') || 'upgrades are not paused',
    },
  ];
}

/** The control plane first, then the sets by name. The etcd leader goes last, but is not known in advance. */
export function upgradeOrder(machines: readonly PreflightMachine[]): PreflightMachine[] {
  const key = ({ role, setName, name }: PreflightMachine): string =>
    JSON.stringify([role === 'control-plane' ? 0 : 1, setName, name]);
  return [...machines].sort((a, b) => (key(a) < key(b) ? -1 : 1));
}
