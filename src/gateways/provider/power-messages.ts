import type { PowerAction, PowerState } from '../../domain/providers/power';
import * as wire from '../../generated/proto/quorate/provider/v1/provider';
import type { DeliveredOperation } from '../../modules/providers/machines/agent-power';
import type { PowerReport } from '../../modules/providers/machines/power-operation.repository';
import { readTime, readUuid } from './read-fields';

const ACTIONS: Readonly<Record<PowerAction, wire.PowerAction>> = {
  status: wire.PowerAction.POWER_ACTION_STATUS,
  on: wire.PowerAction.POWER_ACTION_ON,
  cycle: wire.PowerAction.POWER_ACTION_CYCLE,
};

const STATES: Readonly<Partial<Record<wire.PowerState, PowerState>>> = {
  [wire.PowerState.POWER_STATE_RUNNING]: 'running',
  [wire.PowerState.POWER_STATE_STOPPED]: 'stopped',
  [wire.PowerState.POWER_STATE_ABSENT]: 'absent',
};

export const describeOperation = (operation: DeliveredOperation): wire.PowerOperation => ({
  ...operation,
  action: ACTIONS[operation.action],
});

export const readPowerReport = (report: wire.ReportPowerStateRequest): PowerReport => ({
  requestId: readUuid('request_id', report.requestId),
  askedAt: readTime('asked_at', report.askedAt),
  state: STATES[report.state] ?? 'unknown',
});
