/** Talos has one containerd on the disk, and one in memory, where an installer competes with the API server. */
import type { MachineFacts } from './machine-facts';

export type ImageStore = 'disk' | 'memory';

/** The one on the disk does not run in maintenance mode, and an upgrade may be the cure of a machine that lacks it. */
export const installerStoreOf = (facts: MachineFacts | undefined): ImageStore =>
  facts?.contact === 'configured' && facts.services?.['cri']?.healthy === true ? 'disk' : 'memory';

interface Obstacles extends Pick<MachineFacts, 'diskSpace'> {
  readonly enforcesSelinux: boolean;
}

/** A machine uses its memory if its disk is full, or if SELinux forbids an installer in the containerd there. */
export const storeBeside = ({ diskSpace, enforcesSelinux }: Obstacles): ImageStore =>
  diskSpace === 'full' || enforcesSelinux ? 'memory' : 'disk';
