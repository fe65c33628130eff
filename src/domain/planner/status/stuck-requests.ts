/** Finds machine requests that wait too long for their provider, or for a person's decision. */
import { isAnswering } from '../../providers/confirm-identity';
import { MINUTE_MS } from '../../shared/units';
import { AWAITS_DECISION } from '../disruption/plan-machine-teardown';
import type { StuckObject } from '../model/cluster-plan';
import { machinesByRequest, type ClusterSnapshot, type MachineRequestView } from '../model/cluster-snapshot';
import { isProviderOffline } from '../observe/supply/observe-requests';
import type { Remedy } from '../model/remedy';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { platformActs, tellOperators, tellTenant, tenantActs } from './remedies';
import { adviseForcing } from './stuck-advice';
import { isManaged, isRunByPlatform } from '../observe/supply/is-run-by-platform';

/** A machine request counts as stuck after waiting this long for its provider. */
export const PROVIDER_LIMIT_MS = 15 * MINUTE_MS;

/** What a stuck object waits for if its deletion can be approved. */
export const DELETION_DECISION = 'DeletionDecision';

export const stuckRequestOf = (
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
): StuckObject | undefined => awaitingDecision(snapshot, request) ?? awaitingProvider(snapshot, request);

function awaitingDecision(snapshot: ClusterSnapshot, request: MachineRequestView): StuckObject | undefined {
  const { cluster } = snapshot;
  const { id, name, undecided, gateOpenedAt, deprovisionRequestedAt, createdAt } = request;
  const machine = machinesByRequest(snapshot).get(id);
  // The provider's next attempt deletes a machine that answers again.
  if (undecided === undefined || isAnswering(machine?.facts?.contact)) {
    return undefined;
  }
  const shown = machine?.hostname ?? name;
  const advice = `Look for the VM ${name} at its provider. If it is only stopped, start it. If it exists but cannot run, approve its deletion with --destroy. If it is gone, its ID may be another VM's by now, so only forget it:`;
  return {
    kind: 'MachineRequest',
    name: shown,
    waitsFor: DELETION_DECISION,
    since: gateOpenedAt ?? createdAt,
    message:
      deprovisionRequestedAt === undefined
        ? 'the provider has not delivered a working machine'
        : AWAITS_DECISION,
    forceable: true,
    ...(undecided.ofPlatform
      ? { ...platformActs(advice, OPERATOR_COMMANDS.forceDelete(cluster.name, shown)), ofPlatform: true }
      : tenantActs(advice, TENANT_COMMANDS.forceDelete(cluster.name, shown))),
  };
}

function awaitingProvider(snapshot: ClusterSnapshot, request: MachineRequestView): StuckObject | undefined {
  const { now } = snapshot;
  const { name, gateOpenedAt, createdAt, phase, machineId } = request;
  const isOffline = isProviderOffline(request);
  const isLong = (since: Date): boolean => isOffline || now.getTime() - since.getTime() >= PROVIDER_LIMIT_MS;
  const base = { kind: 'MachineRequest', name, waitsFor: 'WaitingForProvider' } as const;
  const actor = isRunByPlatform(snapshot, request) ? 'platform' : 'tenant';
  const who = isOffline ? 'the provider is offline' : 'the provider is slow';
  if (gateOpenedAt !== undefined && phase !== 'Deprovisioned' && isLong(gateOpenedAt)) {
    return {
      ...base,
      since: gateOpenedAt,
      message: `${who}; waiting to destroy the machine`,
      ...(isOffline
        ? adviseForcing(snapshot, request, name, 'Removal resumes when the provider reconnects.')
        : tellTenant(actor, "Wait, or contact the provider's operator.")),
      forceable: isOffline,
    };
  }
  if (gateOpenedAt !== undefined || machineId !== undefined) {
    return undefined;
  }
  if (request.givenUp) {
    const fix = "Contact the provider's operator, or choose another size and run:";
    const remedy = tellTenant(actor, fix, TENANT_COMMANDS.sync());
    return {
      ...base,
      waitsFor: 'ProvisioningFailed',
      since: createdAt,
      message: 'the provider cannot create this machine',
      ...withMove(snapshot, request, remedy, "Read the provider agent's log, and fix the cause."),
      forceable: false,
    };
  }
  const isFull = request.lacksCapacity === true && !isOffline;
  const remedy = tellTenant(
    actor,
    isFull
      ? "Provisioning resumes when the provider has room. Contact the provider's operator, or choose a smaller size."
      : 'Provisioning resumes when the provider reconnects.',
  );
  return isLong(createdAt)
    ? {
        ...base,
        since: createdAt,
        message: `${isFull ? 'the provider has no room' : who}; waiting to create the machine`,
        ...withMove(snapshot, request, remedy, "Check the provider's agent and its capacity."),
        forceable: false,
      }
    : undefined;
}

/** Adds the advice for operators if the provider is theirs. They can move only a managed control plane. */
function withMove(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  remedy: Remedy,
  advice: string,
): Remedy {
  if (!isManaged(snapshot, request)) {
    return remedy.actor === 'platform' ? tellOperators(remedy, advice) : remedy;
  }
  const move = OPERATOR_COMMANDS.move(snapshot.cluster.name);
  return tellOperators(remedy, `${advice} To get the machine from another provider:`, move);
}
