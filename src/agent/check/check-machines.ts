import { FailureCode, type Machine } from '../../generated/proto/quorate/provider/v1/provider';
import { shapeFor } from './check-data-disk';
import type { CheckStage } from './check-stage';
import { machineFaults, talosEndpointOf } from './machine-faults';
import { BrokenPromise } from './promises';
import { uuidAt } from './talos-probe';
import { isSameMachine } from '../sdk/is-same-machine';

const TALOS_MS = 10_000;
/** The real server's lease duration. */
const LEASE_SECONDS = 60;
/** A Talos version that has no image. */
const NO_TALOS = '0.0.0';

export async function provision(stage: CheckStage, requestId: string): Promise<string> {
  const { service, limits } = stage;
  const since = performance.now();
  service.leaseSeconds = limits.leaseSeconds;
  try {
    stage.order(requestId, { shape: shapeFor(stage) });
    const { machineRef } = await stage.machineOf(requestId);
    return `${machineRef} after ${((performance.now() - since) / 1000).toFixed(1)} s`;
  } finally {
    service.leaseSeconds = LEASE_SECONDS;
  }
}

export function describe(machine: Machine): string {
  const faults = machineFaults(machine);
  if (faults.length > 0) {
    throw new BrokenPromise(faults.join('; '));
  }
  return `${machine.machineId} ${machine.linked === true ? 'by SideroLink' : `at ${talosEndpointOf(machine)}`}`;
}

/** The check opens no tunnel, so a linked machine counts as ready once it has joined. */
export async function findReady(stage: CheckStage, requestId: string, machine: Machine): Promise<string> {
  if (machine.linked === true) {
    const hasJoined = (): boolean =>
      stage.service.joinedFor(requestId).some((uuid) => isSameMachine(machine.machineId, uuid));
    await stage.until(`a SideroLink call from ${machine.machineId}`, hasJoined, stage.limits.machineMs);
    return 'it joined by SideroLink';
  }
  const endpoint = talosEndpointOf(machine);
  const uuid = await uuidAt(endpoint, TALOS_MS).catch((error: unknown) => {
    throw new BrokenPromise(`Talos API unreachable at ${endpoint}: ${String(error)}`);
  });
  if (!isSameMachine(machine.machineId, uuid)) {
    throw new BrokenPromise(`${endpoint} reports UUID ${uuid}, but machine_id is ${machine.machineId}`);
  }
  return `${endpoint} answered`;
}

export function compareProgress({ service }: CheckStage, requestId: string, { machineRef }: Machine): string {
  const steps = service.progress.filter((one) => one.requestId === requestId);
  const other = steps.find((one) => one.machineRef !== '' && one.machineRef !== machineRef);
  if (other !== undefined) {
    throw new BrokenPromise(
      `machine_ref changed from ${other.machineRef} in step ${other.step} to ${machineRef}`,
    );
  }
  return steps.length === 0 ? 'no progress reported' : `in ${steps.length} reports`;
}

export function countRenewals({ service, limits }: CheckStage): string {
  if (service.lapsed.length > 0) {
    throw new BrokenPromise(`no RenewLease call before the ${limits.leaseSeconds} s lease expired`);
  }
  return service.leaseRenewals > 0
    ? `${service.leaseRenewals} times`
    : `no work took longer than its lease of ${limits.leaseSeconds} s`;
}

/** Revokes the lease at the agent's first report, then offers the request again. */
export async function loseLease(stage: CheckStage, requestId: string): Promise<string> {
  const { service } = stage;
  let isLost = false;
  service.beforeReport = (reported) => {
    if (reported === requestId && !isLost) {
      isLost = true;
      service.stealLease(requestId);
      service.endLease(requestId);
    }
  };
  service.ask(requestId);
  await stage.machineOf(requestId);
  // One report and one renewal may have been in flight. A second of either was sent after the rejection.
  const calls = service.stale.map(({ fencingToken, isRenewal }) => `${fencingToken} ${isRenewal}`);
  if (new Set(calls).size < calls.length) {
    throw new BrokenPromise('kept using a rejected fencing token');
  }
  return 'no further call with the old fencing token';
}

/** Kills the agent at its first report, before or after it creates the machine. */
export async function killHalfWay(stage: CheckStage, requestId: string): Promise<string> {
  const { service, limits } = stage;
  let killed: Promise<void> | undefined;
  service.beforeReport = (reported) => {
    if (reported === requestId) {
      killed ??= stage.kill();
      throw new Error('simulated message loss');
    }
  };
  stage.order(requestId);
  try {
    await stage.until('a report', () => killed !== undefined, limits.machineMs);
    await killed;
  } finally {
    service.beforeReport = () => undefined;
  }
  service.endLease(requestId);
  stage.start();
  const { machineRef } = await stage.machineOf(requestId);
  return `${machineRef}, claimed ${service.attemptsOf(requestId)} times`;
}

export async function askForTheImpossible(stage: CheckStage, requestId: string): Promise<string> {
  const { service } = stage;
  stage.order(requestId, { talosVersion: NO_TALOS });
  if ((await stage.outcome(requestId, 'ReportFailure')) !== 'failed') {
    throw new BrokenPromise(`created a machine with nonexistent Talos version ${NO_TALOS}`);
  }
  const code = service.failures.at(-1)?.code ?? FailureCode.FAILURE_CODE_UNSPECIFIED;
  const name = Object.entries(FailureCode).find(([, value]) => value === code)?.[0];
  if (name === undefined || code === FailureCode.FAILURE_CODE_UNSPECIFIED) {
    throw new BrokenPromise(`ReportFailure with code ${code}`);
  }
  return name;
}

export function countRegistrations({ service }: CheckStage, before: number): string {
  if (service.registrations > before) {
    throw new BrokenPromise('registered again, which fails once the join token expires');
  }
  return 'did not register again';
}

/** Restarts the agent to get a new inventory. */
export async function findMissing(stage: CheckStage): Promise<string> {
  const missingIn = (machines: readonly Machine[]): string[] =>
    stage.refs.filter((ref) => !machines.some(({ machineRef }) => machineRef === ref));
  const latest = await stage.freshInventory((machines) => missingIn(machines).length === 0);
  const missing = missingIn(latest);
  if (missing.length > 0) {
    throw new BrokenPromise(`not listed: ${missing.join(', ')}`);
  }
  return `${latest.length} machines`;
}

/** Checks for duplicate machines. `first` is the machine that was first reported for the request. */
export function findSurplus(stage: CheckStage, requestId: string, first: Machine): string {
  const { machineRef, machineId } = stage.machineFor(requestId);
  if (machineRef !== first.machineRef || machineId !== first.machineId) {
    throw new BrokenPromise(`first ${first.machineRef}, then ${machineRef}`);
  }
  const doubled = stage.ordered.map((one) => stage.service.joinedFor(one)).find(({ length }) => length > 1);
  if (doubled !== undefined) {
    throw new BrokenPromise(`several machines joined for one request: ${doubled.join(', ')}`);
  }
  const listed = stage.inventories.at(-1) ?? [];
  const made = listed.filter((one) => !stage.foreign.includes(one.machineRef));
  if (made.length > stage.ordered.length) {
    throw new BrokenPromise(`${made.length} new machines for ${stage.ordered.length} requests`);
  }
  return `${machineRef} each time`;
}
