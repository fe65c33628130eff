/** Checks an agent that reports a linked machine with `awaits_installation`. */
import {
  Action,
  PowerAction,
  PowerState,
  type Machine,
} from '../../generated/proto/quorate/provider/v1/provider';
import { findReady } from './check-machines';
import { expectState } from './check-power';
import type { CheckStage } from './check-stage';
import { BrokenPromise } from './promises';

export async function joinsAgain(stage: CheckStage, requestId: string): Promise<string> {
  const { service } = stage;
  const before = stage.machineFor(requestId);
  const renewals: Promise<string>[] = [];
  service.beforeRenewJoin = async () => {
    renewals.push(
      expectState(stage, requestId, PowerAction.POWER_ACTION_STATUS, PowerState.POWER_STATE_STOPPED),
    );
    await Promise.allSettled(renewals);
  };
  service.ask(requestId, Action.ACTION_PROVISION, { rejoin: true, clusterId: requestId });
  const after = await stage.machineOf(requestId);
  if (renewals.length === 0) {
    throw new BrokenPromise('it did not call RenewJoin');
  }
  await Promise.all(renewals);
  if (after.machineRef !== before.machineRef || after.machineId !== before.machineId) {
    throw new BrokenPromise(`it replaced ${before.machineRef} with ${after.machineRef} (${after.machineId})`);
  }
  return findReady(stage, requestId, after);
}

export async function finishesInstallation(stage: CheckStage, requestId: string): Promise<string> {
  const { machineRef } = stage.machineFor(requestId);
  const isFinished = (machines: readonly Machine[]): boolean =>
    machines.some((one) => one.machineRef === machineRef && one.awaitsInstallation !== true);
  stage.service.installed.add(machineRef);
  if (!isFinished(await stage.freshInventory(isFinished))) {
    throw new BrokenPromise(`${machineRef} is still listed with awaits_installation, or not at all`);
  }
  return `${machineRef} is listed without awaits_installation`;
}
