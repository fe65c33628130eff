export const FAULT_KINDS = [
  'unreachable',
  'hang',
  'slow',
  'reject-config',
  'roll-back',
  'fail-pull',
  'fail-install',
  'break-install',
  'full-disk',
  'kill-konnectivity',
  'die',
  'none',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/**
 * unreachable: its Talos and Kubernetes APIs refuse connections, while its members still see each other;
 * hang: calls are taken and never answered; slow: every call waits delayMs first;
 * reject-config: no config is accepted; roll-back: an upgraded system does not come up, and the old one is booted again;
 * fail-pull: the installer image cannot be pulled; Talos retries until the fault ends, or gives up after delayMs and reboots;
 * fail-install: the installer fails before partitioning, and the machine reboots without its config;
 * break-install: the installer fails after partitioning, and the machine runs its config from the boot medium;
 * full-disk: /var is reported to have no free space;
 * kill-konnectivity: the kernel kills the konnectivity server each time the fault is set, and it stays down until `none`;
 * die: power failure until `none`, which also powers a machine on again.
 */
export interface Fault {
  readonly kind: FaultKind;
  /** The delay of the `slow` fault, or how long `fail-pull` retries. */
  readonly delayMs?: number;
}

/**
 * How simulated Kubernetes fails on a broken Talos release. With `crash` and `out-of-memory`, the API server fails at each
 * start. With `leader-crash`, the controller manager is ready as a standby, and crashes whenever it takes the lease.
 */
export const RELEASE_FAULTS = ['crash', 'out-of-memory', 'leader-crash'] as const;
export type ReleaseFault = (typeof RELEASE_FAULTS)[number];

export const NO_FAULT: Fault = { kind: 'none' };
