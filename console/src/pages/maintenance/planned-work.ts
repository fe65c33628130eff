import type { Schemas } from '../../api/client';

/** Describes the work that starting the maintenance would start. */
export const plannedWork = ({ planned, waiting, renewal }: Schemas['Maintenance']): string[] => [
  ...planned.map(({ message }) => message),
  ...waiting,
  ...(renewal?.planned === true ? [renewal.message] : []),
];
