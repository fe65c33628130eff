/** Texts of a move that previews and fleet upgrades show too. */

export const MOVE_FOR_TENANTS = 'planned maintenance of the control plane';

export const NEEDS_BACKUPS =
  'a control plane of one machine moves only with a fresh backup, and its template turns backups off';

export const describeLeftRunning = (hostnames: readonly string[]): string =>
  `${hostnames.join(', ')} could not be shut down, and may still run at the lost site: stop it there`;
