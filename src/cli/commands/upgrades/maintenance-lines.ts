import type { Maintenance } from '../../api/api-types';

/** Describes a cluster's window and planned upgrades. */
export function maintenanceLines({ window, planned, override }: Maintenance): string[] {
  const now = window?.isOpen === true ? `open until ${window.closesAt}` : `next opens at ${window?.opensAt}`;
  return [
    ...(window === null
      ? []
      : [
          `Window: ${window.days.join(', ')} at ${window.start} ${window.timeZone} for ${+(window.durationSeconds / 3600).toFixed(2)}h; ${now}`,
        ]),
    ...planned.map(({ message }) => `Planned: ${message}`),
    ...(override === null ? [] : [`An operator overrode the window at ${override.at}: ${override.reason}`]),
  ];
}
