/** Tears down workers that a running cluster no longer needs. Control-plane machines use `planMachineRemoval`. */
import { NOTHING, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../model/cluster-snapshot';
import { awaitTurn } from '../disruption/await-turn';
import { withDrain } from '../disruption/plan-removal-drain';
import { planMachineTeardown, planRequestTeardown } from '../disruption/plan-machine-teardown';
import { withNodeCleanup } from '../disruption/plan-node-cleanup';

export function planSurplusTeardown(snapshot: ClusterSnapshot): Contribution {
  const controlPlane = controlPlaneSet(snapshot);
  const leaving = snapshot.requests.filter(
    (r) => r.deprovisionRequestedAt !== undefined && r.setId !== controlPlane?.id,
  );
  if (leaving.length === 0) {
    return NOTHING;
  }
  const machines = machinesByRequest(snapshot);
  const parts = leaving.flatMap((request) => planWorkerTeardown(snapshot, request, machines.get(request.id)));
  return { steps: parts.flatMap((p) => p.steps), waiting: parts.flatMap((p) => p.waiting) };
}

function planWorkerTeardown(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  machine: MachineView | undefined,
): Contribution[] {
  const since = request.deprovisionRequestedAt ?? snapshot.now;
  const ofMachine =
    machine === undefined
      ? NOTHING
      : (awaitTurn(snapshot, machine) ??
        withDrain(snapshot, machine, planMachineTeardown(snapshot, machine, request, since)));
  const ofRequest = planRequestTeardown(request, machine !== undefined);
  return [ofMachine, machine === undefined ? ofRequest : withNodeCleanup(snapshot, machine, ofRequest)];
}
