/** Finds machine requests that wait too long for their provider, or for a person's decision. */
import { isAnswering } from '../../providers/confirm-identity';
import { MINUTE_MS } from '../../shared/units';
import { AWAITS_DECISION } from '../disruption/plan-machine-teardown';
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineRequestView } from '../model/cluster-snapshot';
import { isProviderOffline } from '../observe/supply/observe-requests';
import { adviseForcing, PLATFORM_ACTS } from './stuck-advice';
import { TENANT_FLAG } from './ways-out';
import { isManaged } from '../observe/supply/is-run-by-platform';

/** A machine request counts as stuck after waiting this long for its provider. */
export const PROVIDER_LIMIT_MS = 15 * MINUTE_MS;

/** What a stuck object waits for if its deletion can be approved. */
export const DELETION_DECISION = 'DeletionDecision';

const NO_ROOM = {
  message: 'the provider has no room; waiting to create the machine',
  action:
    "Provisioning resumes when the provider has room. Contact the provider's operator, or choose a smaller size.",
};

export const stuckRequestOf = (
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
): StuckObject | undefined => awaitingDecision(snapshot, request) ?? awaitingProvider(snapshot, request);

function awaitingDecision(
  { cluster, machines }: ClusterSnapshot,
  request: MachineRequestView,
): StuckObject | undefined {
  const { id, name, undecided, gateOpenedAt, deprovisionRequestedAt, createdAt } = request;
  const machine = machines.find(({ requestId }) => requestId === id);
  // The provider's next attempt deletes a machine that answers again.
  if (undecided === undefined || isAnswering(machine?.facts?.contact)) {
    return undefined;
  }
  const command = `quorate cluster machine force-delete ${cluster.name} ${machine?.hostname ?? name} --reason WHY`;
  const advise = (flags: string): string =>
    `Look for the VM ${name} at its provider. If it is only stopped, start it. If it exists but cannot run, approve its deletion with --destroy. If it is gone, its ID may be another VM's by now, so only forget it: ${command}${flags}`;
  return {
    kind: 'MachineRequest',
    name: machine?.hostname ?? name,
    waitsFor: DELETION_DECISION,
    since: gateOpenedAt ?? createdAt,
    message:
      deprovisionRequestedAt === undefined
        ? 'the provider has not delivered a working machine'
        : AWAITS_DECISION,
    forceable: true,
    ...(undecided.ofPlatform
      ? {
          action: PLATFORM_ACTS,
          operatorAction: advise(` ${TENANT_FLAG}`),
          ofPlatform: true,
        }
      : { action: advise('') }),
  };
}

function awaitingProvider(snapshot: ClusterSnapshot, request: MachineRequestView): StuckObject | undefined {
  const { now } = snapshot;
  const { name, gateOpenedAt, createdAt, phase, machineId } = request;
  const isOffline = isProviderOffline(request);
  const isLong = (since: Date): boolean => isOffline || now.getTime() - since.getTime() >= PROVIDER_LIMIT_MS;
  const base = { kind: 'MachineRequest', name, waitsFor: 'WaitingForProvider' } as const;
  const who = isOffline ? 'the provider is offline' : 'the provider is slow';
  if (gateOpenedAt !== undefined && phase !== 'Deprovisioned' && isLong(gateOpenedAt)) {
    return {
      ...base,
      since: gateOpenedAt,
      message: `${who}; waiting to destroy the machine`,
      ...(isOffline
        ? adviseForcing(snapshot, request, name, 'Removal resumes when the provider reconnects.')
        : { action: "Wait, or contact the provider's operator." }),
      forceable: isOffline,
    };
  }
  if (gateOpenedAt !== undefined || machineId !== undefined) {
    return undefined;
  }
  const move = isManaged(snapshot, request)
    ? ` To get the machine from another provider: quorate fleet move ${snapshot.cluster.name} ${TENANT_FLAG} --to PROVIDER --reason WHY`
    : '';
  if (request.givenUp) {
    const message = 'the provider cannot create this machine';
    const action = "Contact the provider's operator, or choose another size and run: quorate template sync";
    const operatorAction = `Read the provider agent's log, and fix the cause.${move}`;
    return {
      ...base,
      waitsFor: 'ProvisioningFailed',
      since: createdAt,
      message,
      action,
      operatorAction,
      forceable: false,
    };
  }
  return isLong(createdAt)
    ? {
        ...base,
        since: createdAt,
        ...(request.lacksCapacity && !isOffline
          ? NO_ROOM
          : {
              message: `${who}; waiting to create the machine`,
              action: 'Provisioning resumes when the provider reconnects.',
            }),
        ...(move !== '' && { operatorAction: `Check the provider's agent and its capacity.${move}` }),
        forceable: false,
      }
    : undefined;
}
