import { setTimeout as pause } from 'node:timers/promises';
import {
  Action,
  PowerAction,
  PowerState,
  powerStateToJSON,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { CheckStage } from './check-stage';
import { talosEndpointOf } from './machine-faults';
import { BrokenPromise } from './promises';
import { uuidAt } from './talos-probe';
import { isSameMachine } from '../sdk/is-same-machine';

const PROBE_MS = 3_000;
const RETRY_MS = 250;

export async function reportsRunning(stage: CheckStage, requestId: string): Promise<string> {
  await expectState(stage, requestId, PowerAction.POWER_ACTION_STATUS, PowerState.POWER_STATE_RUNNING);
  return expectState(stage, requestId, PowerAction.POWER_ACTION_ON, PowerState.POWER_STATE_RUNNING);
}

export async function survivesCycle(stage: CheckStage, requestId: string): Promise<string> {
  await expectState(stage, requestId, PowerAction.POWER_ACTION_CYCLE, PowerState.POWER_STATE_RUNNING);
  return awaitTalos(stage, requestId);
}

export async function keepsRunningMachine(stage: CheckStage, requestId: string): Promise<string> {
  stage.service.ask(requestId, Action.ACTION_DEPROVISION, { onlyIfStopped: true });
  if ((await stage.outcome(requestId, 'ReportFailure')) !== 'failed') {
    throw new BrokenPromise('it destroyed a running machine');
  }
  if (stage.service.failures.findLast((one) => one.requestId === requestId)?.retryable !== true) {
    throw new BrokenPromise('the failure is not retryable');
  }
  return awaitTalos(stage, requestId);
}

export async function reportsAbsent(stage: CheckStage, requestId: string): Promise<string> {
  stage.service.ask(requestId, Action.ACTION_DEPROVISION, { onlyIfStopped: true });
  await stage.settle(requestId, 'deprovisioned', 'ReportDeprovisioned');
  return expectState(stage, requestId, PowerAction.POWER_ACTION_STATUS, PowerState.POWER_STATE_ABSENT);
}

export async function expectState(
  stage: CheckStage,
  requestId: string,
  action: PowerAction,
  expected: PowerState,
): Promise<string> {
  const { machineRef } = stage.machineFor(requestId);
  const reported = stage.service.power.ask({ requestId, machineRef, action });
  await stage.until('ReportPowerState', () => reported() !== undefined, stage.limits.callMs);
  const seen = powerStateToJSON(reported() ?? PowerState.UNRECOGNIZED);
  if (reported() !== expected) {
    throw new BrokenPromise(`${machineRef}: expected ${powerStateToJSON(expected)}, got ${seen}`);
  }
  return seen;
}

async function awaitTalos(stage: CheckStage, requestId: string): Promise<string> {
  const machine = stage.machineFor(requestId);
  if (machine.linked === true) {
    return 'did; the Talos API of a linked machine is not probed';
  }
  const endpoint = talosEndpointOf(machine);
  const end = performance.now() + stage.limits.machineMs;
  while (!isSameMachine(machine.machineId, await uuidAt(endpoint, PROBE_MS).catch(() => ''))) {
    if (performance.now() > end) {
      throw new BrokenPromise(`${machine.machineRef} no longer answers at ${endpoint}`);
    }
    await pause(RETRY_MS);
  }
  return `Talos answers at ${endpoint}`;
}
