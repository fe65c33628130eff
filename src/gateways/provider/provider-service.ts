/** Translates the provider contract v1 into module calls. It contains no business rules. */
import type { handleUnaryCall, ServerUnaryCall } from '@grpc/grpc-js';
import {
  Action,
  FailureCode,
  type ClaimMachineRequestResponse,
  type JoinSigning,
  type Lease,
  type ProviderServiceServer,
} from '../../generated/proto/quorate/provider/v1/provider';
import { judgeIsolationClaim } from '../../domain/providers/check-offer';
import { DomainError } from '../../domain/shared/errors';
import { newId } from '../../platform/ids';
import { RELEASE } from '../../platform/release';
import type { AgentPower } from '../../modules/providers/machines/agent-power';
import type { AgentRegistration } from '../../modules/providers/agents/agent-registration';
import type { AgentReports, Held } from '../../modules/providers/machines/agent-reports';
import { STATE_LEASE_SECONDS, type AgentState } from '../../modules/providers/state/agent-state';
import type { AgentWork, Claim } from '../../modules/providers/machines/agent-work';
import type { AgentCall, AuthenticatedAgent } from '../../modules/providers/agents/provider-agent';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { unaryHandler } from '../grpc-status';
import { describeOperation, readPowerReport } from './power-messages';
import {
  MAX_STATE_KEY,
  readAtMost,
  readFencingToken,
  readGivenLines,
  readGivenText,
  readInventory,
  readMachine,
  readName,
  readPatches,
  readStateWrite,
  readText,
  readUuid,
  readWords,
} from './read-fields';
import type { JoinConfiguration } from '../../domain/link/join-configuration';
import type { MachineEndpoint } from '../../platform/config/machine-endpoints';
import { readCapacity } from './read-capacity';
import type { AgentAddresses } from '../../modules/providers/agents/agent-addresses';
import { describeFirewalls, readFirewallReport, readServiceRange } from './service-address-messages';
import type { RequestAction } from '../../domain/providers/request-phases';

const MAX_WAIT_SECONDS = 50;
const MAX_WORK = 100;
/** An agent needs two polls; the limit also allows for broken connections that are not yet detected. */
const POLLS_PER_AGENT = 8;
const NEXT_HEARTBEAT_SECONDS = 10;
const MAX_PEM = 16_384;
const MAX_MESSAGE = 1_000;
const MAX_WARNINGS = 20;
const MAX_VERSIONS = 20;

export interface ProviderServiceParts {
  readonly registration: AgentRegistration;
  readonly agentWork: AgentWork;
  readonly reports: AgentReports;
  readonly power: AgentPower;
  readonly state: AgentState;
  readonly addresses: AgentAddresses;
  /** What machines must reach. */
  readonly endpoints: readonly MachineEndpoint[];
  /** Builds a request's join configuration; absent if the installation has no link role. */
  readonly joinFor?: (requestId: string, revision: number) => Promise<JoinConfiguration>;
  /** Returns what a provider needs to sign join tokens; absent like `joinFor`. */
  readonly signingFor?: (providerId: string, secretRevision: number) => Promise<JoinSigning>;
  readonly caPem: () => Promise<string>;
  /** Aborted on shutdown: polls return at once, so that agents move to another replica. */
  readonly closing: AbortSignal;
  readonly authenticate: (call: ServerUnaryCall<never, unknown>) => Promise<AuthenticatedAgent>;
  /** Rejects while the database may be older than the machines. */
  readonly requireCurrent: () => Promise<void>;
  readonly onFault: (rpc: string, error: unknown) => void;
}

const ACTIONS: Readonly<Record<RequestAction, Action>> = {
  provision: Action.ACTION_PROVISION,
  deprovision: Action.ACTION_DEPROVISION,
};

/** These calls lead to no change of a machine, so they also work with an outdated database. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set(['Heartbeat', 'RenewCertificate']);

export function createProviderService(parts: ProviderServiceParts): ProviderServiceServer {
  const { registration, agentWork, reports, power, state, caPem, closing } = parts;
  const polls = new KeyedSemaphore(POLLS_PER_AGENT);
  // One listener for all polls: adding a listener to a signal takes time linear in their number.
  const openPolls = new Set<() => void>();
  closing.addEventListener('abort', () => openPolls.forEach((end) => end()));

  const answer = <Q, R>(
    rpc: string,
    work: (request: Q, call: ServerUnaryCall<Q, R>) => Promise<R>,
  ): handleUnaryCall<Q, R> =>
    unaryHandler(
      (error) => parts.onFault(rpc, error),
      (call) => work(call.request, call),
    );

  const known = <Q, R>(
    rpc: string,
    work: (request: Q, agent: AgentCall, call: ServerUnaryCall<Q, R>) => Promise<R>,
  ): handleUnaryCall<Q, R> =>
    answer(rpc, async (request, call) => {
      const agent = await parts
        .authenticate(call as unknown as ServerUnaryCall<never, unknown>)
        .catch(async (error: unknown) => {
          // The database may have lost the agent's registration. The agent must then wait, and keep its certificate.
          await parts.requireCurrent();
          throw error;
        });
      if (agent.isDatabaseInDoubt && !WITHOUT_EFFECT.has(rpc)) {
        await parts.requireCurrent();
      }
      return work(request, { agent, callId: newId() }, call);
    });

  const holdOpen = <T>(
    { agent }: AgentCall,
    call: ServerUnaryCall<{ waitSeconds: number }, unknown>,
    poll: (waitMs: number, gone: AbortSignal) => Promise<T>,
  ): Promise<T> => {
    const leave = polls.take(agent.agentId);
    if (leave === undefined) {
      throw new DomainError('limited', 'POLL_LIMIT', `this agent has ${POLLS_PER_AGENT} polls open already`);
    }
    const waitMs = Math.min(call.request.waitSeconds, MAX_WAIT_SECONDS) * 1000;
    const over = new AbortController();
    const end = (): void => over.abort();
    call.on('cancelled', end);
    openPolls.add(end);
    if (call.cancelled || closing.aborted) {
      end();
    }
    return poll(waitMs, over.signal).finally(() => {
      openPolls.delete(end);
      // grpc-js also emits `cancelled` after a normal response.
      call.off('cancelled', end);
      leave();
    });
  };

  return {
    register: answer('Register', async (q) => {
      await parts.requireCurrent();
      const registered = await registration.register({
        joinToken: readGivenText('join_token', q.joinToken, 200),
        certificateRequestPem: readGivenLines('certificate_request_pem', q.certificateRequestPem, MAX_PEM),
        agentName: readName('agent_name', q.agentName),
        softwareVersion: readText('software_version', q.softwareVersion, 100),
        contractVersions: readAtMost('contract_versions', q.contractVersions, MAX_VERSIONS),
        callId: newId(),
      });
      return { ...registered, caPem: await caPem() };
    }),
    renewCertificate: known('RenewCertificate', async (q, agent) => {
      const pem = readGivenLines('certificate_request_pem', q.certificateRequestPem, MAX_PEM);
      return { ...(await registration.renewCertificate(agent, pem)), caPem: await caPem() };
    }),
    heartbeat: known('Heartbeat', async (q, caller) => {
      const { providerId, ofPlatform } = caller.agent;
      const { capacity, capacityWarning } = readCapacity(q.capacity, providerId, new Date());
      const { serviceAddressesRevision, isStrict } = await registration.heartbeat(
        { ...caller, supportsPower: q.supportsPower },
        readText('software_version', q.softwareVersion, 100),
        {
          ...judgeIsolationClaim(q, readWords(q.problem ?? '', MAX_MESSAGE) || null),
          lacksInventory: q.lacksInventory === true,
          supportsServiceAddresses: q.supportsServiceAddresses === true,
          supportsDataDisks: q.supportsDataDisks === true,
          supportsClosedDomains: q.supportsClosedDomains === true,
          // It becomes part of a shell command.
          providerType: /^[a-z\d-]{1,40}$/.exec(q.providerType ?? '')?.[0] ?? null,
          // A tenant's agent could otherwise distort the figures of a host that it claims to share.
          capacity: ofPlatform ? capacity : undefined,
        },
      );
      return {
        serverTime: new Date(),
        serverVersion: RELEASE,
        nextHeartbeatSeconds: NEXT_HEARTBEAT_SECONDS,
        capacityWarning,
        serviceAddressesRevision,
        strictIsolation: isStrict ? { endpoints: [...parts.endpoints] } : undefined,
      };
    }),
    pollMachineRequests: known('PollMachineRequests', async (q, agent, call) => {
      const caller = withAbilities(agent, q);
      const found = await holdOpen(agent, call, (waitMs, gone) =>
        agentWork.poll(caller, limitOf(q.maxRequests), waitMs, gone),
      );
      return { work: found.map(({ requestId, action }) => ({ requestId, action: ACTIONS[action] })) };
    }),
    claimMachineRequest: known('ClaimMachineRequest', async (q, agent) => {
      const caller = withAbilities(agent, q);
      const claimed = await agentWork.claim(caller, readUuid('request_id', q.requestId));
      const isNew = claimed.action === 'provision' && !claimed.isRejoin;
      const join = isNew ? await parts.joinFor?.(claimed.requestId, 0) : undefined;
      const reserved = isNew ? await parts.addresses.listReserved(agent) : [];
      return describeClaim(claimed, agentWork.leaseSeconds, join, reserved);
    }),
    renewLease: known('RenewLease', async (q, agent) => {
      const { requestId, fencingToken } = heldOf(q);
      const { expiresAt, joinedMachineId } = await agentWork.renewLease(agent, requestId, fencingToken);
      return { lease: describeLease(fencingToken, expiresAt, agentWork.leaseSeconds), joinedMachineId };
    }),
    renewJoin: known('RenewJoin', async (q, agent) => {
      const { requestId, fencingToken } = heldOf(q);
      const revision = await agentWork.renewJoin(agent, requestId, fencingToken);
      return { join: await parts.joinFor?.(requestId, revision) };
    }),
    reportProgress: known('ReportProgress', async (q, agent) => {
      const step = {
        name: readText('step', q.step, 100),
        index: q.stepIndex,
        count: q.stepCount,
        message: readWords(q.message, MAX_MESSAGE),
      };
      await reports.progress(
        agent,
        heldOf(q),
        step,
        q.machineRef === '' ? null : readText('machine_ref', q.machineRef, 200),
      );
      return {};
    }),
    reportProvisioned: known('ReportProvisioned', async (q, agent) => {
      await reports.provisioned(
        agent,
        heldOf(q),
        readMachine('machine', q.machine, heldOf(q).requestId),
        readPatches(q.patches),
      );
      return {};
    }),
    reportFailure: known('ReportFailure', async (q, agent) => {
      const code = failureName(q.code);
      const { retryable, retryAfterSeconds } = q;
      await reports.failure(agent, heldOf(q), {
        code: code.replace('FAILURE_CODE_', ''),
        message: readWords(q.message, MAX_MESSAGE),
        retryable,
        retryAfterSeconds,
      });
      return {};
    }),
    reportDeprovisioned: known('ReportDeprovisioned', async (q, agent) => {
      await reports.deprovisioned(agent, heldOf(q));
      return {};
    }),
    pollPowerOperations: known('PollPowerOperations', async (q, agent, call) => {
      const taken = await holdOpen(agent, call, (waitMs, gone) =>
        power.poll(agent, limitOf(q.maxOperations), waitMs, gone),
      );
      if (taken.length > 0) {
        // The database may have failed over during the poll.
        await parts.requireCurrent();
      }
      return { operations: taken.map(describeOperation) };
    }),
    reportPowerState: known('ReportPowerState', async (q, agent) => {
      await power.report(agent, readPowerReport(q));
      return {};
    }),
    reportInventory: known('ReportInventory', async (q, agent) => {
      const { items, warnings } = readInventory(q.machines);
      const refused = await reports.inventory(agent, items, q.ageMs);
      const installing = q.machines
        .filter(({ awaitsInstallation }) => awaitsInstallation)
        .map(({ machineRef, lostJoin = false }) => ({ ref: machineRef, lostJoin }));
      return {
        warnings: [...warnings, ...refused].slice(0, MAX_WARNINGS),
        installedMachineRefs: [...(await reports.installations(agent, installing))],
      };
    }),
    leaseState: known('LeaseState', async (q, call) => {
      const { fencingToken, expiresAt, secretRevision } = await state.lease(call, tokenOf(q));
      return {
        lease: describeLease(fencingToken, expiresAt, STATE_LEASE_SECONDS),
        signing: await parts.signingFor?.(call.agent.providerId, secretRevision),
      };
    }),
    releaseState: known('ReleaseState', async (q, agent) => {
      await state.release(agent, tokenOf(q));
      return {};
    }),
    listState: known('ListState', async (q, agent) => ({
      entries: await state.list(agent, tokenOf(q), readText('after_key', q.afterKey, MAX_STATE_KEY)),
    })),
    writeState: known('WriteState', async (q, agent) => {
      await state.write(agent, tokenOf(q), readStateWrite(q));
      return {};
    }),
    syncServiceAddresses: known('SyncServiceAddresses', async (q, agent) =>
      describeFirewalls(await parts.addresses.sync(agent, readServiceRange(q), readFirewallReport(q))),
    ),
  };
}

const withAbilities = (
  call: AgentCall,
  { supportsPower, supportsRejoin, supportsDataDisks }: Omit<AgentCall, 'agent' | 'callId'>,
): AgentCall => ({ ...call, supportsPower, supportsRejoin, supportsDataDisks });

const limitOf = (asked: number): number => Math.min(Math.max(asked, 1), MAX_WORK);

const tokenOf = (q: { fencingToken: bigint }): bigint => readFencingToken('fencing_token', q.fencingToken);

const heldOf = (q: { requestId: string; fencingToken: bigint }): Held => ({
  requestId: readUuid('request_id', q.requestId),
  fencingToken: tokenOf(q),
});

function describeLease(fencingToken: bigint, expiresAt: Date, leaseSeconds: number): Lease {
  return { fencingToken, expiresAt, durationSeconds: Math.max(1, leaseSeconds) };
}

function describeClaim(
  claimed: Claim,
  leaseSeconds: number,
  join: JoinConfiguration | undefined,
  reservedAddresses: string[],
): ClaimMachineRequestResponse {
  const { requestId, name, action, shape, talosVersion, schematicId, machineRef, attempt } = claimed;
  return {
    lease: describeLease(claimed.fencingToken, claimed.leaseExpiresAt, leaseSeconds),
    request: {
      requestId,
      name,
      action: ACTIONS[action],
      shape: {
        cpus: shape.cpus,
        memoryBytes: BigInt(shape.memoryBytes),
        diskBytes: BigInt(shape.diskBytes),
        ...(shape.dataDiskBytes !== undefined && { dataDiskBytes: BigInt(shape.dataDiskBytes) }),
      },
      talosVersion,
      schematicId,
      machineRef: machineRef ?? '',
      attempt,
      peerFailureDomains: [...claimed.peerFailureDomains],
      closedFailureDomains: [...claimed.closedFailureDomains],
      reservedAddresses,
      controlPlane: claimed.controlPlane,
      ...(claimed.isRepair && { isRepair: true }),
      ordinal: claimed.ordinal,
      clusterId: claimed.clusterId,
      join,
      reportsInstallation: true,
      ...(claimed.isRejoin && { rejoin: true }),
      ...(claimed.onlyIfStopped && { onlyIfStopped: true }),
      ...(claimed.keepDiskSeconds > 0 && { keepDiskSeconds: claimed.keepDiskSeconds }),
      ...(claimed.identityConfirmed && { identityConfirmed: true }),
    },
  };
}

/** An agent newer than this server may send a code that it does not know. */
const failureName = (code: number): string => FailureCode[code] ?? 'FAILURE_CODE_UNSPECIFIED';
