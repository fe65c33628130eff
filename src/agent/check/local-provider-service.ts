/**
 * An in-memory provider server with real TLS, for SDK tests and the conformance check. It records calls, and can simulate
 * outages, revoked leases and unknown certificates.
 */
import { Server, ServerCredentials, status, type handleUnaryCall, type ServerUnaryCall } from '@grpc/grpc-js';
import { promisify } from 'node:util';
import {
  Action,
  type Capacity,
  type Lease,
  type Machine,
  type MachineRequest,
  type PendingWork,
  type ProviderServiceServer,
  type ReportFailureRequest,
  type ReportProgressRequest,
} from '../../generated/proto/quorate/provider/v1/provider';
import { serveUnary } from '../../platform/serve-unary';
import { pause } from '../sdk/wait';
import { LocalAddresses } from './local-addresses';
import { LocalAuthority, type ServerPair } from './local-authority';
import { LocalCertificates } from './local-certificates';
import type { LocalLink } from './local-link';
import { LocalPowerQueue } from './local-power-queue';
import { LocalState } from './local-state';
import { serviceDefinition } from './service-definition';
import { Refusal } from '../sdk/refusal';

const CONTRACT_VERSION = 'v1';
export const TALOS_VERSION = '1.13.9';
/** The schematic without extensions. */
export const SCHEMATIC = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';
export const SHAPE = { cpus: 2, memoryBytes: 4_294_967_296n, diskBytes: 21_474_836_480n };
const POLL_MS = 50;

export type Outcome = 'provisioned' | 'failed' | 'deprovisioned';

interface Asked {
  readonly request: MachineRequest;
  token: bigint;
  leasedUntil: number;
  renewals: number;
  outcome: Outcome | undefined;
}

/** A call about a request whose lease the caller no longer holds. */
export interface StaleCall {
  readonly requestId: string;
  readonly fencingToken: bigint;
  readonly isRenewal: boolean;
}

export class LocalProviderService {
  readonly joinToken = 'join-token-of-the-check';
  readonly power = new LocalPowerQueue();
  readonly state = new LocalState();
  readonly addresses = new LocalAddresses();
  /** Set if machines may join by SideroLink. */
  link: LocalLink | undefined;
  /** From the latest heartbeat. */
  lacksInventory = false;
  /** The calls in which the agent has set supports_data_disks. */
  readonly dataDiskCalls = new Set<string>();
  problem: string | undefined;
  /** From the latest heartbeat that had one. */
  capacity: Capacity | undefined;
  leaseSeconds = 30;
  certificateTtlMs = 3_600_000;
  registrations = 0;
  renewals = 0;
  polls = 0;
  leaseRenewals = 0;
  heartbeats: number[] = [];
  inventories: Machine[][] = [];
  progress: ReportProgressRequest[] = [];
  provisioned: Machine[] = [];
  deprovisioned: string[] = [];
  /** The references of the machines that count as booted from their disks. */
  readonly installed = new Set<string>();
  failures: ReportFailureRequest[] = [];
  stale: StaleCall[] = [];
  /** Requests whose lease expired without a renewal. */
  lapsed: string[] = [];
  refusals: string[] = [];
  /** Makes the server offer work, then refuse the claim. */
  refusesClaims = false;
  refusesLeaseRenewals = false;
  /** Simulates a newer server by adding an unknown field to each response. */
  isNewer = false;
  /** Called before a report is handled. Throwing simulates a lost report. */
  beforeReport: (requestId: string) => void = () => undefined;
  beforeRenewJoin: () => Promise<void> = () => Promise.resolve();
  port = 0;
  private readonly asked = new Map<string, Asked>();
  private changed = new AbortController();
  private server: Server | undefined;

  private constructor(
    private readonly certificates: LocalCertificates,
    private readonly pair: ServerPair,
  ) {}

  static async create(): Promise<LocalProviderService> {
    const authority = await LocalAuthority.create();
    return new LocalProviderService(new LocalCertificates(authority), await authority.serverPair());
  }

  get caPem(): string {
    return this.certificates.authority.pem;
  }

  get endpoint(): string {
    return `localhost:${this.port}`;
  }

  /** Listens again on the same port after `goAway`. */
  async arrive(): Promise<void> {
    const credentials = ServerCredentials.createSsl(Buffer.from(this.caPem), [this.pair], true);
    // Register has no client certificate, and grpc-js has no option for optional ones.
    const inner = credentials as unknown as { _getConstructorOptions(): object };
    Object.assign(inner._getConstructorOptions(), { rejectUnauthorized: false });
    const server = new Server();
    server.addService(
      serviceDefinition(() => this.isNewer),
      this.implementation(),
    );
    this.server = server;
    this.port = await promisify(server.bindAsync.bind(server))(`127.0.0.1:${this.port}`, credentials);
  }

  goAway(): void {
    this.server?.forceShutdown();
    this.server = undefined;
  }

  forgetCertificates(): void {
    this.certificates.forget();
  }

  /** Simulates a takeover: the current holder's next report is stale. */
  stealLease(requestId: string): void {
    this.find(requestId).token += 1n;
  }

  /** Expires the lease, so that any agent may claim the request. */
  endLease(requestId: string): void {
    this.find(requestId).leasedUntil = 0;
    this.wake();
  }

  offerAgain(requestId: string): void {
    this.find(requestId).outcome = undefined;
    this.wake();
  }

  outcomeOf(requestId: string): Outcome | undefined {
    return this.asked.get(requestId)?.outcome;
  }

  /** The UUIDs of the machines that joined by SideroLink for the request. */
  joinedFor(requestId: string): string[] {
    return [...(this.link?.joined.get(this.find(requestId).request.name) ?? [])];
  }

  /** How often the request was claimed. */
  attemptsOf(requestId: string): number {
    return this.asked.get(requestId)?.request.attempt ?? 0;
  }

  /** Creates a request, or reuses the one with this ID and its reported machine. */
  ask(requestId: string, action = Action.ACTION_PROVISION, changes: Partial<MachineRequest> = {}): void {
    const before = this.asked.get(requestId);
    const request: MachineRequest = {
      requestId,
      name: before?.request.name ?? `name-${requestId}`,
      action,
      shape: before?.request.shape ?? SHAPE,
      talosVersion: TALOS_VERSION,
      schematicId: SCHEMATIC,
      machineRef: before?.request.machineRef ?? '',
      attempt: 0,
      peerFailureDomains: [],
      closedFailureDomains: [],
      reservedAddresses: [],
      ordinal: 0,
      reportsInstallation: true,
      ...changes,
    };
    const isNew = action === Action.ACTION_PROVISION && request.rejoin !== true;
    request.join = isNew ? this.link?.admit(request.name) : undefined;
    const token = before?.token ?? 0n;
    this.asked.set(requestId, { request, token, leasedUntil: 0, renewals: 0, outcome: undefined });
    this.wake();
  }

  private wake(): void {
    this.changed.abort();
    this.changed = new AbortController();
  }

  private find(requestId: string): Asked {
    const one = this.asked.get(requestId);
    if (one === undefined) {
      throw new Refusal(status.NOT_FOUND, 'machine request not found');
    }
    return one;
  }

  private claimable(): Asked[] {
    return [...this.asked.values()].filter(
      (one) => one.outcome === undefined && one.leasedUntil < Date.now(),
    );
  }

  private held(requestId: string, fencingToken: bigint, isRenewal = false): Asked {
    const one = this.find(requestId);
    if (one.token !== fencingToken || (isRenewal && this.refusesLeaseRenewals)) {
      this.stale.push({ requestId, fencingToken, isRenewal });
      throw new Refusal(status.FAILED_PRECONDITION, 'the lease is no longer held');
    }
    this.noteLapse(one);
    return one;
  }

  private noteLapse({ request, leasedUntil, renewals }: Asked): void {
    if (leasedUntil > 0 && leasedUntil < Date.now() && renewals === 0) {
      this.lapsed.push(request.requestId);
    }
  }

  private reported(requestId: string, fencingToken: bigint): Asked {
    this.beforeReport(requestId);
    return this.held(requestId, fencingToken);
  }

  private finish(requestId: string, fencingToken: bigint, outcome: Outcome): Asked {
    const one = this.reported(requestId, fencingToken);
    one.outcome = outcome;
    one.leasedUntil = 0;
    return one;
  }

  private claim(requestId: string): { lease: Lease; request: MachineRequest } {
    const one = this.find(requestId);
    if (this.refusesClaims || !this.claimable().includes(one)) {
      throw new Refusal(status.FAILED_PRECONDITION, 'held by another agent');
    }
    this.noteLapse(one);
    one.token += 1n;
    one.renewals = 0;
    one.request.attempt += 1;
    // Running the check approves the deletion of the machines that it creates.
    one.request.identityConfirmed = one.request.action === Action.ACTION_DEPROVISION;
    return { lease: this.extend(one), request: one.request };
  }

  private extend(one: Asked): Lease {
    one.leasedUntil = Date.now() + this.leaseSeconds * 1000;
    const expiresAt = new Date(one.leasedUntil);
    return { fencingToken: one.token, expiresAt, durationSeconds: this.leaseSeconds };
  }

  private answer<Req, Res>(
    handle: (request: Req, call: ServerUnaryCall<Req, Res>) => Res | Promise<Res>,
    isOpen = false,
  ): handleUnaryCall<Req, Res> {
    const work = async (call: ServerUnaryCall<Req, Res>): Promise<Res> => {
      if (!isOpen) {
        this.certificates.require(call as unknown as ServerUnaryCall<never, unknown>);
      }
      if ((call.request as { supportsDataDisks?: boolean }).supportsDataDisks === true) {
        this.dataDiskCalls.add(call.getPath().replace(/.*\//, ''));
      }
      return handle(call.request, call);
    };
    return serveUnary(work, (error, call) => {
      const { code, details } =
        error instanceof Refusal ? error : { code: status.UNAVAILABLE, details: String(error) };
      this.refusals.push(`${call.getPath()}: ${details}`);
      return { code, details };
    });
  }

  private async offer(
    waitSeconds: number,
    most: number,
    call: ServerUnaryCall<unknown, unknown>,
  ): Promise<PendingWork[]> {
    const until = Date.now() + waitSeconds * 1000;
    while (this.claimable().length === 0 && Date.now() < until && !call.cancelled) {
      await pause(Math.min(POLL_MS, until - Date.now()), this.changed.signal);
    }
    return this.claimable()
      .slice(0, Math.max(1, most))
      .map(({ request }) => ({ requestId: request.requestId, action: request.action }));
  }

  private implementation(): ProviderServiceServer {
    return {
      register: this.answer(async ({ joinToken, certificateRequestPem, contractVersions }) => {
        this.registrations += 1;
        if (joinToken !== this.joinToken) {
          throw new Refusal(status.UNAUTHENTICATED, 'the join token is not valid');
        }
        if (contractVersions.length > 0 && !contractVersions.includes(CONTRACT_VERSION)) {
          throw new Refusal(
            status.FAILED_PRECONDITION,
            `this server supports contract version ${CONTRACT_VERSION}`,
          );
        }
        const signed = await this.certificates.sign(certificateRequestPem, this.certificateTtlMs);
        const agentId = `agent-${this.registrations}`;
        return { ...signed, caPem: this.caPem, agentId, providerId: 'provider' };
      }, true),
      renewCertificate: this.answer(async ({ certificateRequestPem }) => {
        const signed = await this.certificates.sign(certificateRequestPem, this.certificateTtlMs);
        this.renewals += 1;
        return { ...signed, caPem: this.caPem };
      }),
      heartbeat: this.answer(
        ({
          inFlight,
          supportsPower = false,
          lacksInventory = false,
          problem,
          capacity,
          supportsServiceAddresses,
        }) => {
          this.addresses.isSupported = supportsServiceAddresses === true;
          this.capacity = capacity ?? this.capacity;
          this.lacksInventory = lacksInventory;
          this.problem = problem;
          this.power.isSupported = supportsPower;
          this.heartbeats.push(inFlight);
          return {
            serverTime: new Date(),
            nextHeartbeatSeconds: 1,
            serviceAddressesRevision: this.addresses.revision,
          };
        },
      ),
      pollMachineRequests: this.answer(async ({ waitSeconds, maxRequests }, call) => {
        this.polls += 1;
        return { work: await this.offer(waitSeconds, maxRequests, call) };
      }),
      claimMachineRequest: this.answer(({ requestId }) => this.claim(requestId)),
      renewLease: this.answer(({ requestId, fencingToken }) => {
        const one = this.held(requestId, fencingToken, true);
        this.leaseRenewals += 1;
        one.renewals += 1;
        return { lease: this.extend(one), joinedMachineId: this.joinedFor(requestId)[0] };
      }),
      renewJoin: this.answer(async ({ requestId, fencingToken }) => {
        await this.beforeRenewJoin();
        return { join: this.link?.renew(this.held(requestId, fencingToken).request.name) };
      }),
      reportProgress: this.answer((report) => {
        const { request } = this.reported(report.requestId, report.fencingToken);
        request.machineRef = report.machineRef || request.machineRef;
        this.progress.push(report);
        return {};
      }),
      reportProvisioned: this.answer(({ requestId, fencingToken, machine }) => {
        if (machine === undefined) {
          throw new Refusal(status.INVALID_ARGUMENT, 'machine: required');
        }
        const { request } = this.finish(requestId, fencingToken, 'provisioned');
        request.machineRef = machine.machineRef;
        this.provisioned.push(machine);
        return {};
      }),
      reportFailure: this.answer((report) => {
        this.finish(report.requestId, report.fencingToken, 'failed');
        this.failures.push(report);
        return {};
      }),
      reportDeprovisioned: this.answer(({ requestId, fencingToken }) => {
        this.finish(requestId, fencingToken, 'deprovisioned');
        this.deprovisioned.push(requestId);
        return {};
      }),
      pollPowerOperations: this.answer(async (poll, call) => ({
        operations: await this.power.take(poll, call),
      })),
      reportPowerState: this.answer((report) => {
        this.power.reports.push(report);
        return {};
      }),
      reportInventory: this.answer(({ machines }) => {
        this.inventories.push(machines);
        const awaited = machines.flatMap(({ machineRef, awaitsInstallation }) =>
          awaitsInstallation ? machineRef : [],
        );
        return { warnings: [], installedMachineRefs: awaited.filter((ref) => this.installed.has(ref)) };
      }),
      leaseState: this.answer(({ fencingToken }) => ({
        lease: this.state.lease(fencingToken),
        signing: this.link?.signing,
      })),
      releaseState: this.answer((request) => this.state.release(request)),
      listState: this.answer((request) => this.state.list(request)),
      writeState: this.answer((request) => this.state.write(request)),
      syncServiceAddresses: this.answer((request) => this.addresses.sync(request)),
    };
  }
}
