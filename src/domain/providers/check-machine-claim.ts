/**
 * Checks the machine that a provider agent reports for a request. It is refused if it belongs to another request,
 * another provider or a cluster.
 */

export interface ReportedMachine {
  readonly ref: string;
  readonly machineId: string;
}

export interface KnownMachine {
  readonly machineId: string;
  readonly providerId: string;
  readonly ref: string;
  readonly requestId: string | null;
  readonly clusterId: string | null;
}

export interface MachineClaim {
  readonly requestId: string;
  readonly providerId: string;
  readonly machine: ReportedMachine;
  /** Machines of the provider's owner with the same reference at this provider, or with the same id. */
  readonly known: readonly KnownMachine[];
  /** Another request of this provider already has the machine's reference. */
  readonly otherRequestWithRef: boolean;
}

export type ClaimRefusal =
  | 'MACHINE_OF_OTHER_REQUEST'
  | 'MACHINE_OF_OTHER_PROVIDER'
  | 'MACHINE_IN_USE'
  | 'MACHINE_IDENTITY_CHANGED';

/** The provider reused the reference for a new machine, and the old one never had a request or a cluster. */
export const isSuperseded = (known: KnownMachine, { ref, machineId }: ReportedMachine): boolean =>
  known.ref === ref && known.machineId !== machineId && known.requestId === null && known.clusterId === null;

/** Why the claim is refused, if it is. A machine first seen in an inventory has no owner until it is claimed. */
export function checkMachineClaim({
  requestId,
  providerId,
  machine,
  known,
  otherRequestWithRef,
}: MachineClaim): ClaimRefusal | undefined {
  if (otherRequestWithRef) {
    return 'MACHINE_OF_OTHER_REQUEST';
  }
  for (const row of known) {
    if (row.providerId !== providerId) {
      return 'MACHINE_OF_OTHER_PROVIDER';
    }
    if (row.requestId !== null && row.requestId !== requestId) {
      return 'MACHINE_OF_OTHER_REQUEST';
    }
    if (isSuperseded(row, machine)) {
      continue;
    }
    if (row.ref !== machine.ref || row.machineId !== machine.machineId) {
      return 'MACHINE_IDENTITY_CHANGED';
    }
    if (row.requestId === null && row.clusterId !== null) {
      return 'MACHINE_IN_USE';
    }
  }
  return undefined;
}
