import type { ControlPlane, ControlPlaneMachine } from '../monitoring/control-planes';

export abstract class ComponentLogs {
  /** The end of a static pod's log in the CRI format. Its errors may name addresses. */
  abstract tail(
    plane: ControlPlane,
    machine: ControlPlaneMachine,
    component: string,
    lines: number,
  ): Promise<string>;
}
