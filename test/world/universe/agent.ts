/** An agent of a provider: the server's own rules for agents (src/modules/providers) on one side, machines on the other. */
import type { PowerState } from '../../../src/domain/providers/power';
import type { AgentPower, DeliveredOperation } from '../../../src/modules/providers/machines/agent-power';
import type { AgentReports, Held } from '../../../src/modules/providers/machines/agent-reports';
import type { AgentWork } from '../../../src/modules/providers/machines/agent-work';
import type { ClaimedRequest } from '../../../src/modules/providers/machines/machine-request.repository';
import type { ProviderAgent } from '../../../src/modules/providers/agents/provider-agent';
import { newId } from '../../../src/platform/ids';
import type { Actor } from './clock';
import { Machine } from './machine';
import type { Surroundings } from './talos-api';

/** How a provider misbehaves at the moment. */
export interface AgentFaults {
  awayUntil: number;
  failingUntil: number;
  /** Its agent does not run. Unlike the faults with an end, this lasts until it is cleared. */
  isOffline: boolean;
  /** It creates no more machines. */
  isFull: boolean;
  slow: boolean;
  /** Reports a machine that belongs to another request. */
  lies: boolean;
  /** Makes another machine although there is one for the request. */
  duplicates: boolean;
  /** Chance that a report arrives a second time, late. */
  echoes: number;
  /** False: an older agent, which takes no power operations and ignores the terms of a deprovision. */
  hasPower: boolean;
}

const POLL_MS = 15_000;
const INVENTORY_MS = 60_000;
const RENEW_MS = 20_000;
/** How long an operator takes to find and destroy a machine that its provider wrongly reported destroyed. */
const ORPHAN_LIFE_MS = 60 * 60_000;
/** How long a lost site's machine must keep its disk. */
const LOST_DISK_SECONDS = 14 * 24 * 3_600;
const nobodyLeaves = new AbortController().signal;

export interface ServerPorts {
  readonly work: AgentWork;
  readonly reports: AgentReports;
  readonly power: AgentPower;
  heard(providerId: string, supportsPower: boolean): void;
}

export class Agent {
  private readonly inHand = new Set<string>();

  constructor(
    private readonly world: Surroundings,
    readonly actor: Actor,
    private readonly identity: ProviderAgent,
    private readonly serverPorts: ServerPorts,
    private readonly faults: AgentFaults,
  ) {}

  start(): void {
    const { clock } = this.world;
    const repeat = (ms: number, task: () => Promise<void>): void => {
      clock.after(
        ms,
        () => {
          void task()
            .catch(() => undefined)
            .then(() => repeat(ms, task));
        },
        this.actor,
      );
    };
    repeat(POLL_MS, () => this.poll());
    repeat(INVENTORY_MS, () => this.takeInventory());
  }

  /** Stands in for the long poll of a real agent, which returns as soon as a power cycle is ordered. */
  notify(): void {
    this.world.clock.after(100, () => void this.pollPower().catch(() => undefined), this.actor);
  }

  /** The machines that the provider can see. */
  private get machines(): readonly Machine[] {
    const { providerId } = this.identity;
    const { center, clock } = this.world;
    return center.machines.filter(
      (m) => m.exists && m.providerId === providerId && clock.now >= m.deniedUntil,
    );
  }

  private get call() {
    if (this.faults.isOffline || this.world.clock.now < this.faults.awayUntil) {
      throw new Error('the platform does not answer');
    }
    return {
      agent: this.identity,
      callId: 'world',
      supportsPower: this.faults.hasPower,
      supportsRejoin: this.faults.hasPower,
      supportsDataDisks: true,
    };
  }

  private async poll(): Promise<void> {
    const { call, serverPorts } = this;
    serverPorts.heard(this.identity.providerId, call.supportsPower);
    await this.pollPower();
    const open = await serverPorts.work.poll(call, 5, 0, nobodyLeaves);
    for (const { requestId } of open.filter((one) => !this.inHand.has(one.requestId))) {
      const claimed = await serverPorts.work.claim(call, requestId);
      this.inHand.add(requestId);
      void this.handle(claimed)
        .catch(() => undefined)
        .then(() => this.inHand.delete(requestId));
    }
  }

  private async pollPower(): Promise<void> {
    const { call, serverPorts } = this;
    for (const operation of call.supportsPower
      ? await serverPorts.power.poll(call, 100, 0, nobodyLeaves)
      : []) {
      void this.operate(operation).catch(() => undefined);
    }
  }

  private async operate({
    requestId,
    machineRef,
    action,
    askedAt,
    startWithinMs,
  }: DeliveredOperation): Promise<void> {
    const { world, faults } = this;
    const delayMs = faults.slow ? world.random.between(10_000, 70_000) : 1_000;
    await world.clock.sleep(delayMs);
    if (delayMs >= startWithinMs) {
      return;
    }
    const machine = this.find(requestId, machineRef);
    if (machine !== undefined && action === 'cycle' && !machine.isOff) {
      world.do({ kind: 'Reboot', machine, by: this.actor }, () => machine.reboot('asked'));
    } else if (action !== 'status') {
      machine?.powerOn();
    }
    const report = { requestId, askedAt, state: powerOf(machine) };
    await this.tell(async () => this.serverPorts.power.report(this.call, report));
  }

  private find(requestId: string, ref: string | null): Machine | undefined {
    return this.machines.find((m) => m.requestId === requestId && m.ref === ref);
  }

  private async handle(request: ClaimedRequest): Promise<void> {
    const held: Held = { requestId: request.requestId, fencingToken: request.fencingToken };
    const renewing = setInterval(() => {
      // An agent learns of a lost lease from its report.
      void Promise.resolve()
        .then(() => this.serverPorts.work.renewLease(this.call, held.requestId, held.fencingToken))
        .catch(() => undefined);
    }, RENEW_MS);
    try {
      if (request.isRejoin) {
        await this.rejoin(request, held);
      } else {
        await (request.action === 'provision' ? this.make(request, held) : this.destroy(request, held));
      }
    } finally {
      clearInterval(renewing);
    }
  }

  private async make(request: ClaimedRequest, held: Held): Promise<void> {
    const { world, faults, machines } = this;
    const { clock, random, center } = world;
    await clock.sleep(faults.slow ? random.between(60_000, 240_000) : random.between(5_000, 20_000));
    if (faults.isOffline) {
      return;
    }
    if (faults.isFull || clock.now < faults.failingUntil) {
      const code = faults.isFull ? 'CAPACITY_DEPLETED' : 'CAPACITY';
      const failure = { code, message: 'no room', retryable: true, retryAfterSeconds: 0 };
      return this.tell(() => this.serverPorts.reports.failure(this.call, held, failure));
    }
    const known = this.machines.find((m) => m.requestId === request.requestId);
    let machine = faults.duplicates ? undefined : known;
    if (machine === undefined) {
      const { tenantId, providerId } = this.identity;
      // Named after its request, as in many clouds, so a replacement reuses a lost machine's reference.
      let ref = request.name;
      while (this.machines.some((m) => m.ref === ref)) {
        ref = `${ref}-again`;
      }
      machine = new Machine(newId(), ref, request, tenantId, providerId, clock);
      center.machines.push(machine);
    }
    const { ref } = machine;
    const step = { name: 'made', index: 1, count: 2, message: '' };
    await this.tell(() => this.serverPorts.reports.progress(this.call, held, step, ref));
    // Only configured machines: before that, the platform cannot detect a false report.
    const isOthers = (m: Machine): boolean => m.requestId !== request.requestId && m.config !== undefined;
    const told = (faults.lies ? machines.find(isOthers) : undefined) ?? machine;
    const item = { ...itemOf(told), ...(faults.hasPower && { canRejoin: true as const }) };
    await this.tell(() => this.serverPorts.reports.provisioned(this.call, held, item, []));
  }

  private async rejoin({ requestId, machineRef }: ClaimedRequest, held: Held): Promise<void> {
    const { world, faults } = this;
    const machine = this.find(requestId, machineRef);
    if (machine === undefined) {
      const failure = { code: 'DEPENDENCY', message: 'it is gone', retryable: true, retryAfterSeconds: 0 };
      return this.tell(async () => this.serverPorts.reports.failure(this.call, held, failure));
    }
    if (world.center.etcdOf(machine)?.members.some(({ machineId }) => machineId === machine.id) === true) {
      world.break(`rejoinSparesEtcd: ${machine.ref} is an etcd member, and was stopped to join again`);
    }
    world.note('rejoin', machine.ref);
    machine.isOff = true;
    await this.serverPorts.work.renewJoin(this.call, requestId, held.fencingToken);
    await world.clock.sleep(faults.slow ? 60_000 : 5_000);
    machine.lacksIdentity = false;
    machine.powerOn();
    machine.lastFaultAt = world.clock.now;
    const item = { ...itemOf(machine), canRejoin: true } as const;
    await this.tell(() => this.serverPorts.reports.provisioned(this.call, held, item, []));
  }

  private async destroy(request: ClaimedRequest, held: Held): Promise<void> {
    const { world, faults } = this;
    const isConditional = faults.hasPower && request.onlyIfStopped;
    await world.clock.sleep(faults.slow ? 60_000 : 5_000);
    if (faults.isOffline) {
      return;
    }
    if (isConditional) {
      // Like the SDK, it does nothing once its lease is lost.
      await this.serverPorts.work.renewLease(this.call, held.requestId, held.fencingToken);
      if (powerOf(this.find(request.requestId, request.machineRef)) === 'running') {
        const failure = {
          code: 'DEPENDENCY',
          message: 'it is running',
          retryable: true,
          retryAfterSeconds: 0,
        };
        return this.tell(async () => this.serverPorts.reports.failure(this.call, held, failure));
      }
    }
    for (const machine of this.machines.filter((m) => m.requestId === request.requestId)) {
      const kind =
        machine.isAbandoned && request.keepDiskSeconds >= LOST_DISK_SECONDS ? 'ShutDown' : 'Destroy';
      world.do({ kind, machine, by: this.actor }, () => (machine.exists = false));
    }
    for (const missed of world.center.machines.filter((m) => m.exists && m.requestId === request.requestId)) {
      missed.isOrphan = true;
      world.clock.after(ORPHAN_LIFE_MS, () => {
        missed.exists = false;
        missed.lastFaultAt = world.clock.now;
      });
    }
    await this.tell(() => this.serverPorts.reports.deprovisioned(this.call, held));
  }

  /** Reports arrive late and twice. */
  private async tell(report: () => Promise<void>): Promise<void> {
    const { clock, random } = this.world;
    if (random.chance(this.faults.echoes)) {
      clock.after(random.between(1_000, 120_000), () => void report().catch(() => undefined));
    }
    await report();
  }

  private async takeInventory(): Promise<void> {
    const { now } = this.world.clock;
    const listed = this.machines.filter((m) => now >= m.unlistedUntil);
    await this.serverPorts.reports.inventory(
      this.call,
      listed.map(itemOf),
      this.faults.hasPower ? 0 : undefined,
    );
  }
}

const powerOf = (machine: Machine | undefined): PowerState =>
  machine === undefined ? 'absent' : machine.isOff ? 'stopped' : 'running';

const itemOf = ({ id, ref }: Machine) => ({
  ref,
  machineId: id,
  addresses: [id],
  talosEndpoint: `${id}:50000`,
  kubernetesEndpoint: `${id}:6443`,
  failureDomain: null,
});
