import { ComponentLogs } from '../../modules/logs/component-logs';
import type { ControlPlane, ControlPlaneMachine } from '../../modules/monitoring/control-planes';
import type { ControlPlaneCredentials } from '../monitoring/control-plane-credentials';
import { readLog } from './read-log';
import { TalosConnection } from './connection/talos-connection';

const READ_MS = 5_000;

export class TalosComponentLogs extends ComponentLogs {
  constructor(private readonly credentials: ControlPlaneCredentials) {
    super();
  }

  async tail(
    plane: ControlPlane,
    { talosEndpoint, nodeName }: ControlPlaneMachine,
    component: string,
    lines: number,
    signal: AbortSignal,
  ): Promise<string> {
    const { talos } = await this.credentials.of(plane);
    return TalosConnection.authenticated(talosEndpoint, talos, signal).closeAfter((connection) =>
      readLog(connection, { component, nodeName }, Date.now() + READ_MS, lines),
    );
  }
}
