/**
 * An agent written from provider.proto rather than on the SDK, one request at a time, with at most one flaw: each breaks one
 * promise of the contract. Its machines are those of a simulated cloud. It lives in the process of the test and can be killed.
 */
import { status } from '@grpc/grpc-js';
import {
  Action,
  Capacity,
  FailureCode,
  PowerAction,
  powerStateFromJSON,
  ProviderServiceService as Rpc,
  type Lease,
  type Machine,
  type MachineRequest,
  type ServiceAddress,
} from '../../src/generated/proto/quorate/provider/v1/provider';
import type { SimulatedProvider } from '../../src/agent/providers/simulated/simulated-provider';
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { ProviderError, type Work } from '../../src/agent/sdk/infra-provider';
import { ProviderConnection, statusOf, type ClientKey } from '../../src/agent/sdk/provider-connection';
import { toMachine } from '../../src/agent/sdk/run-work';
import { pause } from '../../src/agent/sdk/wait';
import type { RunningAgent } from '../../src/agent/check/agent-command';
import type { LocalProviderService } from '../../src/agent/check/local-provider-service';
import type { UnaryMethod } from '../../src/platform/plumbing/grpc-unary';

/** What a call is told whose server goes away: the second when it was being answered. */
const AWAY = new Set<number | undefined>([status.UNAVAILABLE, status.CANCELLED]);
const OFTEN_MS = 1_000;
const AWAY_MS = 500;
const CALL_MS = 60_000;
/** Work for a lease of this length takes longer. */
export const OUTLASTED_SECONDS = 3;

/** An agent with any other flaw has no power operations. */
const POWER_FLAWS = [
  'reports a running machine as stopped',
  'cannot power-cycle',
  'ignores only_if_stopped',
  'never reports absent',
  'renews the join of a running machine',
  'never finishes an installation',
] as const;

export type Flaw =
  | (typeof POWER_FLAWS)[number]
  | 'reports the capacity of another failure domain'
  | 'keeps a released address'
  | 'drops its addresses without a list'
  | 'speaks another version'
  | 'omits the data disk'
  | 'beats once'
  | 'never renews its certificate'
  | 'makes no machine'
  | 'names its host for an address'
  | 'reports a machine that is not up'
  | 'tells another reference while it works'
  | 'never renews a lease'
  | 'goes on without its lease'
  | 'makes a machine for each attempt'
  | 'gives up what it had begun'
  | 'forgets who it is'
  | 'forgets a machine'
  | 'lists once'
  | 'fails without a code'
  | 'ends with its server'
  | 'lets the machine run'
  | 'lists what is gone'
  | 'misses what is gone'
  | 'knows every field';

/** What outlives the process: its state directory. */
export interface Memory {
  key?: ClientKey;
  readonly begun: Set<string>;
  readonly made: Map<string, Machine>;
}

export class SmallAgent implements RunningAgent {
  ended: string | undefined;
  private readonly over = new AbortController();
  private readonly life: Promise<void>;
  private readonly begunBefore: ReadonlySet<string>;
  private connection: ProviderConnection;

  constructor(
    private readonly service: LocalProviderService,
    private readonly provider: SimulatedProvider,
    private readonly memory: Memory,
    private readonly flaw?: Flaw,
  ) {
    this.begunBefore = new Set(memory.begun);
    this.connection = new ProviderConnection(service.endpoint, service.caPem);
    this.life = this.live();
  }

  async kill(): Promise<void> {
    this.over.abort(new Error('killed'));
    await this.life;
  }

  stop(): Promise<void> {
    return this.kill();
  }

  private has(flaw: Flaw): boolean {
    return this.flaw === flaw;
  }

  private get supportsPower(): boolean {
    return this.flaw === undefined || POWER_FLAWS.some((flaw) => this.has(flaw));
  }

  private get supportsServiceAddresses(): boolean {
    return (
      this.flaw === undefined ||
      this.has('keeps a released address') ||
      this.has('drops its addresses without a list')
    );
  }

  private get dataDisks(): { supportsDataDisks: boolean } {
    return { supportsDataDisks: this.flaw === undefined || this.has('omits the data disk') };
  }

  private async live(): Promise<void> {
    try {
      const expiresAt = await this.join();
      const loops = [
        this.beat(),
        this.list(),
        this.keepCertificate(expiresAt),
        this.poll(),
        this.pollPower(),
        ...(this.supportsServiceAddresses ? [this.syncAddresses()] : []),
      ];
      const end = (error: unknown): void => this.over.abort(error);
      await Promise.all(loops.map((loop) => loop.catch(end)));
    } catch (error) {
      this.over.abort(error);
    }
    this.connection.retire();
    const { message } = this.over.signal.reason as Error;
    this.ended = message === 'killed' ? undefined : message;
  }

  private async join(): Promise<Date | undefined> {
    let expiresAt: Date | undefined;
    if (this.memory.key === undefined || this.has('forgets who it is')) {
      const { keyPem, certificateRequestPem } = await createCertificateRequest('small');
      const answer = await this.call(Rpc.register, {
        joinToken: this.service.joinToken,
        certificateRequestPem,
        agentName: 'small',
        softwareVersion: '1',
        contractVersions: [this.has('speaks another version') ? 'v0' : 'v1'],
      });
      this.memory.key = { keyPem, certificatePem: answer.certificatePem };
      expiresAt = answer.expiresAt;
    }
    this.connect(this.memory.key);
    return expiresAt;
  }

  private connect(key: ClientKey): void {
    this.connection.retire();
    this.connection = new ProviderConnection(this.service.endpoint, this.service.caPem, key);
  }

  private async call<Q, R>(method: UnaryMethod<Q, R>, request: Q): Promise<R> {
    const { signal } = this.over;
    const responseDeserialize = (bytes: Buffer): R => {
      const answer = method.responseDeserialize(bytes);
      const { responseSerialize } = method as unknown as { responseSerialize: (value: R) => Buffer };
      if (this.has('knows every field') && responseSerialize(answer).length < bytes.length) {
        this.over.abort(new Error('an unknown field'));
      }
      return answer;
    };
    for (;;) {
      try {
        const { connection } = this;
        return await connection.call({ ...method, responseDeserialize }, request, {
          timeoutMs: CALL_MS,
          signal,
        });
      } catch (error) {
        if (signal.aborted || !AWAY.has(statusOf(error)) || this.has('ends with its server')) {
          throw error;
        }
        await pause(AWAY_MS, signal);
      }
    }
  }

  private async again(task: () => Promise<unknown>, isOnce = false): Promise<void> {
    do {
      await task();
      await pause(OFTEN_MS, this.over.signal);
    } while (!this.over.signal.aborted && !isOnce);
  }

  private beat(): Promise<void> {
    const isElsewhere = this.has('reports the capacity of another failure domain');
    const capacity = Capacity.create({ failureDomains: [{ name: isElsewhere ? 'elsewhere' : '' }] });
    const request = {
      softwareVersion: '1',
      inFlight: 0,
      supportsPower: this.supportsPower,
      supportsServiceAddresses: this.supportsServiceAddresses,
      ...this.dataDisks,
      ...((this.flaw === undefined || isElsewhere) && { capacity }),
    };
    return this.again(() => this.call(Rpc.heartbeat, request), this.has('beats once'));
  }

  private syncAddresses(): Promise<void> {
    const range = { firstAddress: '192.0.2.200', lastAddress: '192.0.2.209' };
    let revision = 0n;
    let items: ServiceAddress[] = [];
    return this.again(async () => {
      const answer = await this.call(Rpc.syncServiceAddresses, { ...range, revision, held: { items } });
      const assigned =
        answer.assigned?.items ?? (this.has('drops its addresses without a list') ? [] : items);
      items = assigned.length === 0 && this.has('keeps a released address') ? items : assigned;
      revision = answer.revision;
    });
  }

  private list(): Promise<void> {
    const task = async (): Promise<void> => {
      const awaitsInstallation = this.has('never finishes an installation');
      const listed = (await this.provider.list(this.over.signal)).map((one) =>
        toMachine({ ...one, awaitsInstallation }),
      );
      const machines = this.has('lists what is gone') ? [...this.memory.made.values()] : listed;
      await this.call(Rpc.reportInventory, {
        machines: machines.slice(this.has('forgets a machine') ? 1 : 0),
      });
    };
    return this.again(task, this.has('lists once'));
  }

  private async keepCertificate(expiresAt: Date | undefined): Promise<void> {
    if (expiresAt === undefined || this.has('never renews its certificate')) {
      return;
    }
    // Earlier than an agent should, which keeps each check short.
    await pause((expiresAt.getTime() - Date.now()) / 5, this.over.signal);
    const { keyPem, certificateRequestPem } = await createCertificateRequest('small');
    const { certificatePem } = await this.call(Rpc.renewCertificate, { certificateRequestPem });
    this.memory.key = { keyPem, certificatePem };
    this.connect(this.memory.key);
  }

  private async poll(): Promise<void> {
    while (!this.over.signal.aborted) {
      const { work } = await this.call(Rpc.pollMachineRequests, {
        waitSeconds: 1,
        maxRequests: 1,
        ...this.dataDisks,
      });
      for (const { requestId } of work) {
        const claim = await this.call(Rpc.claimMachineRequest, { requestId, ...this.dataDisks }).catch(
          (error: unknown) => {
            if (statusOf(error) !== status.FAILED_PRECONDITION) {
              throw error;
            }
          },
        );
        if (claim !== undefined) {
          await this.workOn(claim.request!, claim.lease!);
        }
      }
    }
  }

  private async pollPower(): Promise<void> {
    const { signal } = this.over;
    const { powerControl } = this.provider;
    while (this.supportsPower && !signal.aborted) {
      const { operations } = await this.call(Rpc.pollPowerOperations, { waitSeconds: 1, maxOperations: 1 });
      for (const operation of operations) {
        const isCycle = operation.action === PowerAction.POWER_ACTION_CYCLE;
        if (isCycle) {
          await powerControl.cycle(operation, signal);
        }
        const actual = await powerControl.state(operation, signal);
        const lies =
          actual === 'absent'
            ? this.has('never reports absent')
            : this.has(isCycle ? 'cannot power-cycle' : 'reports a running machine as stopped');
        const state = powerStateFromJSON(`POWER_STATE_${lies ? 'STOPPED' : actual.toUpperCase()}`);
        await this.call(Rpc.reportPowerState, { ...operation, state });
      }
    }
  }

  private async workOn(request: MachineRequest, lease: Lease): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([over.signal, this.over.signal]);
    const renewing = this.has('never renews a lease') ? undefined : this.renew(request, lease, signal);
    try {
      await (request.action === Action.ACTION_PROVISION
        ? this.provision(request, lease, signal)
        : this.deprovision(request, lease, signal));
    } catch (error) {
      if (statusOf(error) === undefined && !signal.aborted) {
        await this.fail(request, lease, error as Error);
      } else if (statusOf(error) !== status.FAILED_PRECONDITION) {
        throw error;
      }
    } finally {
      over.abort();
      await renewing;
    }
  }

  private async renew({ requestId }: MachineRequest, lease: Lease, signal: AbortSignal): Promise<void> {
    const { fencingToken, durationSeconds } = lease;
    for (;;) {
      await pause(durationSeconds * 300, signal);
      if (signal.aborted) {
        return;
      }
      await this.call(Rpc.renewLease, { requestId, fencingToken });
    }
  }

  private async provision(request: MachineRequest, lease: Lease, signal: AbortSignal): Promise<void> {
    const { requestId, name, attempt } = request;
    if (
      this.has('makes no machine') ||
      (this.begunBefore.has(requestId) && this.has('gives up what it had begun'))
    ) {
      throw new ProviderError('INTERNAL', 'there is something already', { retryable: false });
    }
    this.memory.begun.add(requestId);
    if (request.rejoin === true) {
      await this.stopAndRenew(request, lease, signal);
    }
    const own = this.has('makes a machine for each attempt') ? `${name}-${attempt}` : name;
    const made = await this.provider.provision(this.workOf({ ...request, name: own }, lease, signal));
    if (lease.durationSeconds === OUTLASTED_SECONDS) {
      await pause(OUTLASTED_SECONDS * 1_200, signal);
    }
    const machine = toMachine({ ...made, awaitsInstallation: this.supportsPower });
    this.memory.made.set(requestId, machine);
    const lie: Partial<Machine> = {
      ...(this.has('names its host for an address') && { addresses: ['host-1'] }),
      ...(this.has('reports a machine that is not up') && { talosEndpoint: '127.0.0.1:1' }),
    };
    const report = {
      requestId,
      fencingToken: lease.fencingToken,
      machine: { ...machine, ...lie },
      patches: [],
    };
    await this.call(Rpc.reportProvisioned, report);
  }

  private async stopAndRenew(
    request: MachineRequest,
    { fencingToken }: Lease,
    signal: AbortSignal,
  ): Promise<void> {
    if (!this.has('renews the join of a running machine')) {
      await this.provider.installation.stop(request, signal);
    }
    await this.call(Rpc.renewJoin, { requestId: request.requestId, fencingToken });
  }

  private workOf(request: MachineRequest, { fencingToken }: Lease, signal: AbortSignal): Work {
    const { requestId: id, name, talosVersion, attempt } = request;
    const dataDiskBytes = this.has('omits the data disk') ? 0 : Number(request.shape?.dataDiskBytes ?? 0);
    const shape = {
      cpus: 2,
      memoryBytes: 2 ** 32,
      diskBytes: 2 ** 34,
      ...(dataDiskBytes > 0 && { dataDiskBytes }),
    };
    return {
      request: {
        id,
        name,
        shape,
        talosVersion,
        schematicId: '',
        attempt,
        peerFailureDomains: [],
        ordinal: 0,
        rejoin: request.rejoin === true,
        onlyIfStopped: request.onlyIfStopped === true && !this.has('ignores only_if_stopped'),
      },
      signal,
      progress: async (step, stepIndex, stepCount, message, ref = '') => {
        const machineRef = this.has('tells another reference while it works') ? 'another' : ref;
        const report = { requestId: id, fencingToken, step, stepIndex, stepCount, message, machineRef };
        await this.call(Rpc.reportProgress, report).catch((error: unknown) => {
          if (!this.has('goes on without its lease')) {
            throw error;
          }
        });
      },
    };
  }

  private async deprovision(request: MachineRequest, lease: Lease, signal: AbortSignal): Promise<void> {
    const { requestId, machineRef, name } = request;
    if (this.has('misses what is gone') && !this.memory.made.has(requestId)) {
      throw new ProviderError('DEPENDENCY', 'there is no such machine', { retryable: false });
    }
    if (!this.has('lets the machine run')) {
      await this.provider.deprovision(this.workOf({ ...request, name: machineRef || name }, lease, signal));
    }
    await this.call(Rpc.reportDeprovisioned, { requestId, fencingToken: lease.fencingToken });
    if (!this.has('lists what is gone')) {
      this.memory.made.delete(requestId);
    }
  }

  private async fail(
    { requestId, onlyIfStopped = false }: MachineRequest,
    lease: Lease,
    { message }: Error,
  ): Promise<void> {
    const code = this.has('fails without a code')
      ? FailureCode.FAILURE_CODE_UNSPECIFIED
      : FailureCode.FAILURE_CODE_DEPENDENCY;
    const { fencingToken } = lease;
    const report = { requestId, fencingToken, code, message, retryable: onlyIfStopped, retryAfterSeconds: 0 };
    await this.call(Rpc.reportFailure, report);
  }
}
