import type { ControlPlane, ControlPlaneMachine } from '../monitoring/control-planes';

export abstract class ComponentLogs {
  /** Returns the last lines of a static pod's log in CRI format. Errors may contain IP addresses. */
  abstract tail(
    plane: ControlPlane,
    machine: ControlPlaneMachine,
    component: string,
    lines: number,
    signal: AbortSignal,
  ): Promise<string>;
}
