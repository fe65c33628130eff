/** The agent under check, the server it sees, and the patience to wait for what it does. */
import { setTimeout as pause } from 'node:timers/promises';
import {
  Action,
  type Machine,
  type MachineRequest,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { RunningAgent } from './agent-command';
import type { LocalProviderService, Outcome } from './local-provider-service';
import { BrokenPromise } from './promises';

const LOOK_EVERY_MS = 10;

export interface CheckLimits {
  /** For a call that is due. An inventory may be a minute away. */
  readonly callMs: number;
  /** For a machine that is made or removed. */
  readonly machineMs: number;
  /** Lifetime of the certificate that has to be renewed. */
  readonly certificateMs: number;
  /** Of leases that work should outlast. */
  readonly leaseSeconds: number;
  /** For how long the server is away. */
  readonly awayMs: number;
  /** Until a request that failed is offered again. */
  readonly retryMs: number;
}

/** `state` names the agent's state directory: another one is another agent without a memory. */
export type StartAgent = (state: string) => RunningAgent;

export class CheckStage {
  /** By request, as the agent reported it last. */
  private readonly machines = new Map<string, Machine>();
  /** Requests for machines. */
  readonly ordered: string[] = [];
  private agent: RunningAgent | undefined;
  private state = 'state';
  /** Inventories before the present process. */
  private earlier = 0;
  /** References that were there before the check. */
  foreign: readonly string[] = [];

  constructor(
    readonly service: LocalProviderService,
    readonly limits: CheckLimits,
    private readonly startAgent: StartAgent,
  ) {}

  start(): void {
    this.earlier = this.service.inventories.length;
    this.agent = this.startAgent(this.state);
  }

  async kill(): Promise<void> {
    await this.agent?.kill();
    this.agent = undefined;
  }

  async restart(): Promise<void> {
    await this.kill();
    this.start();
  }

  async restartWithoutState(): Promise<void> {
    this.state = 'another-state';
    await this.restart();
  }

  async stop(): Promise<void> {
    await this.agent?.stop();
    this.agent = undefined;
  }

  /** For what is tried next: a promise that was broken by ending is broken once. */
  ensureRunning(): void {
    if (this.agent === undefined || this.agent.ended !== undefined) {
      this.start();
    }
  }

  /** Of the present process. */
  get inventories(): readonly (readonly Machine[])[] {
    return this.service.inventories.slice(this.earlier);
  }

  /** @throws BrokenPromise that says what did not happen. */
  async until(what: string, is: () => boolean, ms: number): Promise<void> {
    const end = performance.now() + ms;
    while (!is()) {
      const ended = this.agent?.ended;
      if (ended !== undefined) {
        throw new BrokenPromise(ended);
      }
      if (performance.now() > end) {
        throw new BrokenPromise(`${what}: timed out after ${Math.ceil(ms / 1000)} s`);
      }
      await pause(LOOK_EVERY_MS);
    }
  }

  /** Until the request is over, whatever came of it. */
  async outcome(requestId: string, what: string, ms = this.limits.machineMs): Promise<Outcome | undefined> {
    await this.until(what, () => this.service.outcomeOf(requestId) !== undefined, ms);
    return this.service.outcomeOf(requestId);
  }

  /** As the server does, it offers a request again that failed and may be tried again. */
  async settle(requestId: string, wanted: Outcome, what: string): Promise<void> {
    const { service, limits } = this;
    const end = performance.now() + limits.machineMs;
    while ((await this.outcome(requestId, what, end - performance.now())) !== wanted) {
      const failure = service.failures.findLast((one) => one.requestId === requestId);
      const waitMs = Math.max(limits.retryMs, (failure?.retryAfterSeconds ?? 0) * 1000);
      const isOver = failure?.retryable !== true || performance.now() + waitMs > end;
      if (isOver) {
        throw new BrokenPromise(`expected ${what}, got ReportFailure: ${failure?.message ?? ''}`);
      }
      await pause(waitMs);
      service.offerAgain(requestId);
    }
  }

  async machineOf(requestId: string): Promise<Machine> {
    await this.settle(requestId, 'provisioned', 'ReportProvisioned');
    const machine = this.service.provisioned.at(-1);
    if (machine === undefined) {
      throw new Error('a request was provisioned without a machine');
    }
    this.machines.set(requestId, machine);
    return machine;
  }

  machineFor(requestId: string): Machine {
    const machine = this.machines.get(requestId);
    if (machine === undefined) {
      throw new BrokenPromise('no machine is available for this check');
    }
    return machine;
  }

  hasMachine(requestId: string): boolean {
    return this.machines.has(requestId);
  }

  /** References of all machines that the agent reported. */
  get refs(): string[] {
    return [...this.machines.values()].map(({ machineRef }) => machineRef);
  }

  order(requestId: string, changes: Partial<MachineRequest> = {}): void {
    this.ordered.push(requestId);
    const name = `check-${requestId.slice(0, 8)}`;
    this.service.ask(requestId, Action.ACTION_PROVISION, { name, clusterId: requestId, ...changes });
  }

  /** Asks for the end of the machine, if there is one. */
  remove(requestId: string): void {
    this.service.ask(requestId, Action.ACTION_DEPROVISION);
  }

  /** Somebody pays for what broken promises left behind. */
  async clearUp(): Promise<void> {
    for (const requestId of this.ordered) {
      if (this.service.outcomeOf(requestId) !== 'deprovisioned') {
        this.ensureRunning();
        this.remove(requestId);
        await this.settle(requestId, 'deprovisioned', 'ReportDeprovisioned').catch(() => undefined);
      }
    }
  }

  /** What the provider has before it is asked for anything. */
  async rememberForeign(): Promise<void> {
    this.foreign = (await this.inventory(1).catch(() => [])).map(({ machineRef }) => machineRef);
  }

  /**
   * The inventory of a process that has just started. One that lags behind is forgiven, as by the server: when it is not as it
   * should be, the next one counts.
   */
  async freshInventory(isRight: (machines: readonly Machine[]) => boolean): Promise<readonly Machine[]> {
    await this.restart();
    const first = await this.inventory(1);
    return isRight(first) ? first : await this.inventory(2).catch(() => first);
  }

  /** The nth of the present process. */
  async inventory(nth: number): Promise<readonly Machine[]> {
    const what = nth === 1 ? 'ReportInventory' : 'another ReportInventory';
    await this.until(what, () => this.inventories.length >= nth, this.limits.callMs);
    return this.inventories[nth - 1] ?? [];
  }
}
