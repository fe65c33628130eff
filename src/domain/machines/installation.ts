/** How far Talos's installation on a machine's disk has come. */
import { waitsForExtension } from './boot-waits';
import type { MachineFacts } from './machine-facts';

/**
 * How far the config that installs Talos has come. `ConfigSent` is recorded before the call, because the response may be
 * lost. A machine in that state may therefore be installing.
 */
export type InstallationState = 'Unconfigured' | 'ConfigSent' | 'ConfigApplied';

/** Reads the state from a machine's record. Its Kubernetes versions are written just before its first config is sent. */
export function readInstallation(stored: {
  readonly configAppliedAt: Date | undefined;
  readonly kubernetes: unknown;
}): InstallationState {
  if (stored.configAppliedAt !== undefined) {
    return 'ConfigApplied';
  }
  return stored.kubernetes === undefined ? 'Unconfigured' : 'ConfigSent';
}

/** `partitioned`: Talos takes the disk for an installation. `booted`: the machine has run its config from that disk. */
export type DiskState = 'partitioned' | 'booted';

/** A machine's way back after it has lost its link; see `plan-rejoin.ts`. */
export interface Rejoin {
  /** When it was last seen running without its identity. */
  readonly lostAt?: Date;
  /** When its provider was last asked to make it join again. */
  readonly askedAt?: Date;
  /** The provider has not done that yet. */
  readonly isPending?: true;
}

/** What is known about the disk after a probe. It never goes back. */
export function advanceDisk(known: DiskState | undefined, facts: MachineFacts): DiskState | undefined {
  const { contact, stage, services, isInstalled, lacksBootLoader } = facts;
  // Talos also answers with its config, in the stage `booting`, just before it installs. Only its boot sequence loads etcd.
  const hasBooted =
    contact === 'configured' &&
    (stage === 'running' || services?.['etcd'] !== undefined || waitsForExtension(facts));
  if (hasBooted && lacksBootLoader !== true) {
    return 'booted';
  }
  return known ?? (hasBooted || isInstalled === true ? 'partitioned' : undefined);
}
