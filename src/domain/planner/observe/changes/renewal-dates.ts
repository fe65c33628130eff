/** When each control-plane machine is to be renewed, by a reboot or a new machine, before Talos restarts its components. */
import { firstOpen, nextOpening, type MaintenanceWindow } from '../../../clusters/maintenance-window';
import { OLD_AGE_MS, RENEWAL_NOTICE_MS, TALOS_RESTART_MS } from '../../../machines/boot-age';
import { oncePer } from '../../../shared/once-per';
import { DAY_MS, SECOND_MS } from '../../../shared/units';
import { isInService, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { activeMachines } from '../supply/member-machines';

const RENEWAL_AGE_MS = 170 * DAY_MS;

/** Clusters are spread over a third of the time that is left, so that a weekly window still opens in time. */
const STAGGERED_SHARE = 1 / 3;
const MAX_STAGGER_MS = 14 * DAY_MS;

export interface Renewal {
  readonly machine: MachineView;
  readonly bootedAt: Date;
  /** Undefined while the machine is too young for an announcement. */
  readonly announcedAt: Date | undefined;
  /** The renewal begins in the first maintenance window from then on. */
  readonly dueAt: Date;
  /** The restart by Talos that the renewal is to prevent. */
  readonly deadline: Date;
}

/** The earliest comes first. A standby has none, because its pool replaces it long before. */
export const listRenewals = oncePer((snapshot: ClusterSnapshot): readonly Renewal[] => {
  const { standby, deleteRequestedAt } = snapshot.cluster;
  if (!isInService(snapshot) || standby === true || deleteRequestedAt !== undefined) {
    return [];
  }
  return activeMachines(snapshot)
    .filter(({ role }) => role === 'control-plane')
    .flatMap((machine) => scheduleRenewal(snapshot, machine) ?? [])
    .sort((a, b) => a.dueAt.getTime() - b.dueAt.getTime());
});

/** When Talos next restarts the components of a machine. */
export function nextRestart(bootedAt: Date, after: Date): Date {
  const restarts = Math.floor((after.getTime() - bootedAt.getTime()) / TALOS_RESTART_MS);
  return new Date(bootedAt.getTime() + (restarts + 1) * TALOS_RESTART_MS);
}

export const plannedStart = ({ cluster }: ClusterSnapshot, { dueAt }: Renewal): Date =>
  firstOpen(cluster.spec.maintenanceWindow, dueAt);

function scheduleRenewal({ cluster }: ClusterSnapshot, machine: MachineView): Renewal | undefined {
  const { bootedAt, oldSince: announcedAt } = machine.history;
  if (bootedAt === undefined) {
    return undefined;
  }
  // Members that booted on one day share a date, and so one announcement.
  const bootDayMs = Math.floor(bootedAt.getTime() / DAY_MS) * DAY_MS;
  const noticeEndMs = (announcedAt?.getTime() ?? bootDayMs + OLD_AGE_MS) + RENEWAL_NOTICE_MS;
  const earliest = new Date(Math.max(bootDayMs + RENEWAL_AGE_MS, noticeEndMs));
  const deadline = nextRestart(bootedAt, earliest);
  const leftMs = deadline.getTime() - (bootedAt.getTime() - bootDayMs) - earliest.getTime();
  const spreadMs = Math.min(MAX_STAGGER_MS, Math.max(0, leftMs) * STAGGERED_SHARE);
  // The milliseconds of its bootstrap are a random number that a cluster keeps.
  const share = (cluster.bootstrappedAt?.getUTCMilliseconds() ?? 0) / SECOND_MS;
  const staggered = new Date(earliest.getTime() + share * spreadMs);

  const window = announcedAt && cluster.spec.maintenanceWindow;
  const isTooLate = window !== undefined && firstOpen(window, staggered) >= deadline;
  const dueAt = (isTooLate ? lastOpening(window, new Date(noticeEndMs), staggered) : undefined) ?? staggered;
  return { machine, bootedAt, announcedAt, dueAt, deadline };
}

function lastOpening(window: MaintenanceWindow, from: Date, before: Date): Date | undefined {
  let last: Date | undefined;
  let opening = nextOpening(window, from);
  while (opening.opensAt < before) {
    last = opening.opensAt < from ? from : opening.opensAt;
    opening = nextOpening(window, opening.closesAt);
  }
  return last;
}
