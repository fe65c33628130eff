import { status } from '@grpc/grpc-js';
import {
  Action,
  FailureCode,
  ProviderServiceService,
  type Machine,
  type MachineRequest,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { UnaryMethod } from '../../platform/plumbing/grpc-unary';
import type { AgentLog } from './agent-log';
import type { AgentSession } from './agent-session';
import type { HeldLease } from './held-lease';
import {
  ProviderError,
  type BaseProvider,
  type InventoryMachine,
  type LeasedWork,
  type ProviderErrorCode,
  type ProvisionedMachine,
  type WorkRequest,
} from './infra-provider';
import { stopForRejoin, supportsRejoin } from './installations';
import { statusOf, messageOf } from './provider-connection';
import { requireStopped } from './require-stopped';
import { limitTime, throwIfAborted, unlessAborted } from './wait';

const REPORT_CALL_MS = 10_000;
const INVALID: number = status.INVALID_ARGUMENT;

const FAILURE_CODES: Readonly<Record<ProviderErrorCode, FailureCode>> = {
  QUOTA_EXCEEDED: FailureCode.FAILURE_CODE_QUOTA_EXCEEDED,
  RATE_LIMITED: FailureCode.FAILURE_CODE_RATE_LIMITED,
  CAPACITY_DEPLETED: FailureCode.FAILURE_CODE_CAPACITY_DEPLETED,
  INVALID_CONFIG: FailureCode.FAILURE_CODE_INVALID_CONFIG,
  DEPENDENCY: FailureCode.FAILURE_CODE_DEPENDENCY,
  IMAGE_UNAVAILABLE: FailureCode.FAILURE_CODE_IMAGE_UNAVAILABLE,
  INTERNAL: FailureCode.FAILURE_CODE_INTERNAL,
  IDENTITY_UNCONFIRMED: FailureCode.FAILURE_CODE_IDENTITY_UNCONFIRMED,
};

/** The server rejected a report. Distinct from provider errors, which may also be gRPC errors. */
class ReportRefusedError extends Error {
  override readonly name = 'ReportRefusedError';

  constructor(
    readonly isAboutContent: boolean,
    message: string,
  ) {
    super(message);
  }
}

export interface WorkContext {
  readonly provider: BaseProvider;
  readonly session: AgentSession;
  readonly lease: HeldLease;
  readonly log: AgentLog;
  /** Aborted on shutdown. The next lease holder adopts the work. */
  readonly stop: AbortSignal;
  /** The time limit for hung work, whose lease would otherwise be renewed forever. */
  readonly limitMs: number;
}

/** Runs a claimed request and reports the result, unless the lease was lost. Never rejects. */
export async function runWork(context: WorkContext, request: MachineRequest): Promise<void> {
  const { lease, log, stop, limitMs } = context;
  const late = (): Error => new ProviderError('DEPENDENCY', 'the infrastructure request timed out');
  const limit = limitTime(limitMs, [lease.signal, stop], late);
  try {
    await perform(context, request, limit.signal);
  } catch (error) {
    if (lease.signal.aborted || stop.aborted) {
      log.info('abandoned the request', {
        reason: stop.aborted ? 'the agent is shutting down' : 'the lease is lost',
      });
      return;
    }
    await fail(context, error);
  } finally {
    limit.end();
    lease.release();
  }
}

async function perform(context: WorkContext, request: MachineRequest, signal: AbortSignal): Promise<void> {
  const { provider, lease, log } = context;
  const { requestId, fencingToken } = lease;
  const work = workOf(context, request, signal);
  switch (request.action) {
    case Action.ACTION_PROVISION: {
      // A provider that ignores the signal must not block the agent.
      const { patches = [], ...machine } = await unlessAborted(provision(context, work), signal);
      const awaitsInstallation = machine.awaitsInstallation === true && supportsRejoin(provider);
      const report = {
        requestId,
        fencingToken,
        machine: toMachine({ ...machine, requestId, awaitsInstallation }),
        patches: [...patches],
      };
      throwIfAborted(signal);
      await send(context, ProviderServiceService.reportProvisioned, report);
      log.info('provisioned', { machineRef: machine.machineRef });
      return;
    }
    case Action.ACTION_DEPROVISION:
      if (request.onlyIfStopped === true) {
        await requireStopped(provider, work);
        throwIfAborted(signal);
      }
      await unlessAborted(provider.deprovision(work), signal);
      throwIfAborted(signal);
      await send(context, ProviderServiceService.reportDeprovisioned, { requestId, fencingToken });
      log.info('deprovisioned');
      return;
    case Action.ACTION_UNSPECIFIED:
    case Action.UNRECOGNIZED:
      throw new ProviderError('INTERNAL', 'unsupported action; update the agent');
  }
}

async function provision(context: WorkContext, work: LeasedWork): Promise<ProvisionedMachine> {
  const { provider, lease, log } = context;
  if (work.request.rejoin !== true) {
    return provider.provision(work);
  }
  log.info('stopping the machine, so that it can join again');
  await stopForRejoin(provider, work);
  throwIfAborted(work.signal);
  const { requestId, fencingToken } = lease;
  const { join } = await send(context, ProviderServiceService.renewJoin, { requestId, fencingToken });
  return provider.provision({ ...work, request: { ...work.request, ...(join && { join }) } });
}

function workOf(context: WorkContext, request: MachineRequest, signal: AbortSignal): LeasedWork {
  const { lease, log } = context;
  const { requestId, fencingToken } = lease;
  return {
    request: toWorkRequest(request),
    signal,
    joinedMachineId: async () =>
      (await send(context, ProviderServiceService.renewLease, { requestId, fencingToken })).joinedMachineId,
    progress: async (step, stepIndex, stepCount, message, machineRef = '') => {
      throwIfAborted(signal);
      const report = { requestId, fencingToken, step, stepIndex, stepCount, message, machineRef };
      try {
        await send(context, ProviderServiceService.reportProgress, report);
      } catch (error) {
        if (!(error instanceof ReportRefusedError && error.isAboutContent)) {
          throw error;
        }
        // A rejected progress message must not fail the provisioning.
        log.warn('the server rejected the progress report', { step, reason: messageOf(error) });
      }
    },
  };
}

async function send<Req, Res>(
  { lease, session }: WorkContext,
  method: UnaryMethod<Req, Res>,
  request: Req,
): Promise<Res> {
  try {
    return await lease.report((signal) =>
      session.call(method, request, { timeoutMs: REPORT_CALL_MS, signal }),
    );
  } catch (error) {
    if (isRefusedLease(error)) {
      lease.lose('a report was refused');
    }
    const code = statusOf(error);
    throw code === undefined ? error : new ReportRefusedError(code === INVALID, messageOf(error));
  }
}

async function fail(context: WorkContext, error: unknown): Promise<void> {
  const { lease, log } = context;
  const { requestId, fencingToken } = lease;
  const failure = toProviderError(error);
  const { message, retryable, retryAfterSeconds } = failure;
  const reason = error instanceof Error ? error.message : String(error);
  log.warn('the attempt failed', { code: failure.code, retryable, reason });
  const report = {
    requestId,
    fencingToken,
    code: FAILURE_CODES[failure.code],
    message,
    retryable,
    retryAfterSeconds,
  };
  try {
    await send(context, ProviderServiceService.reportFailure, report);
  } catch (refusal) {
    if (lease.isHeld) {
      log.warn('the failure could not be reported', { reason: messageOf(refusal) });
    }
  }
}

/** An unexpected error may contain secrets, so its message stays in the agent's log. */
function toProviderError(error: unknown): ProviderError {
  if (error instanceof ProviderError) {
    return error;
  }
  if (error instanceof ReportRefusedError) {
    return new ProviderError('INTERNAL', 'the server rejected the machine report; see the agent log');
  }
  return new ProviderError('INTERNAL', 'the provider failed unexpectedly; see the agent log');
}

function isRefusedLease(error: unknown): boolean {
  const code = statusOf(error);
  return code === status.FAILED_PRECONDITION || code === status.NOT_FOUND;
}

/** A request has these only while they are true. */
const FLAGS = [
  'controlPlane',
  'isRepair',
  'identityConfirmed',
  'reportsInstallation',
  'rejoin',
  'onlyIfStopped',
] as const satisfies readonly (keyof WorkRequest)[];

function toWorkRequest(request: MachineRequest): WorkRequest {
  const { requestId, name, shape, talosVersion, schematicId, machineRef, attempt } = request;
  const {
    peerFailureDomains,
    closedFailureDomains,
    reservedAddresses,
    ordinal,
    keepDiskSeconds = 0,
  } = request;
  return {
    id: requestId,
    name,
    shape: {
      cpus: shape?.cpus ?? 0,
      memoryBytes: Number(shape?.memoryBytes ?? 0),
      diskBytes: Number(shape?.diskBytes ?? 0),
      ...(shape?.dataDiskBytes !== undefined && { dataDiskBytes: Number(shape.dataDiskBytes) }),
    },
    talosVersion,
    schematicId,
    ...(request.join && { join: request.join }),
    ...(machineRef === '' ? {} : { machineRef }),
    attempt,
    peerFailureDomains,
    ...(closedFailureDomains.length > 0 && { closedFailureDomains }),
    ...(reservedAddresses.length > 0 && { reservedAddresses }),
    ordinal,
    clusterId: request.clusterId,
    ...Object.fromEntries(FLAGS.filter((flag) => request[flag] === true).map((flag) => [flag, true])),
    ...(keepDiskSeconds > 0 && { keepDiskSeconds }),
  };
}

export function toMachine(machine: InventoryMachine): Machine {
  const { machineRef, machineId, addresses, talosEndpoint, kubernetesEndpoint, requestId, failureDomain } =
    machine;
  return {
    machineRef,
    machineId,
    addresses: [...addresses],
    talosEndpoint: talosEndpoint ?? '',
    kubernetesEndpoint: kubernetesEndpoint ?? '',
    requestId: requestId ?? '',
    failureDomain: failureDomain ?? '',
    ...(machine.linked === true && { linked: true }),
    ...(machine.awaitsInstallation === true && { awaitsInstallation: true }),
    ...(machine.lostJoin === true && { lostJoin: true }),
  };
}
