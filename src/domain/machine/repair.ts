/** What is tried on an unhealthy machine before it is replaced, least disruptive first. */
export const REPAIR_ACTIONS = ['RestartKubelet', 'Reboot', 'PowerCycle', 'PowerOn'] as const;
export type RepairAction = (typeof REPAIR_ACTIONS)[number];

/** A repair action, recorded before it is sent. */
export interface Repair {
  readonly action: RepairAction;
  readonly at: Date;
}
