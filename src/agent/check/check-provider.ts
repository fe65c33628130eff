/**
 * Tests an agent against the provider contract: it creates two machines, loses a lease and its server, is killed midway, and
 * removes the machines. Each requirement gets one verdict, and a failure does not affect later ones.
 */
import { randomUUID } from 'node:crypto';
import type { Machine } from '../../generated/proto/quorate/provider/v1/provider';
import { declaresDataDisks, findDataDisk } from './check-data-disk';
import { finishesInstallation, joinsAgain } from './check-installation';
import * as machines from './check-machines';
import * as power from './check-power';
import { simulateOutage, removeAbsent, removeAll } from './check-removal';
import type { CheckStage } from './check-stage';
import { beatTwice, join, listAgain, renewCertificate, speakNewer } from './check-standing';
import { BrokenPromise, PROMISE_NAMES, type PromiseName, type Verdict } from './promises';
import { describeCapacity } from './check-capacity';
import { followsAssignments } from './check-service-addresses';

export class ProviderCheck {
  private readonly verdicts = new Map<PromiseName, Verdict>();

  constructor(
    private readonly stage: CheckStage,
    private readonly onVerdict: (verdict: Verdict) => void = () => undefined,
  ) {}

  /** Returns one verdict per requirement, in order, and stops the agent. */
  async run(): Promise<Verdict[]> {
    try {
      await this.walk();
      await this.stage.clearUp();
    } finally {
      await this.stage.stop();
    }
    return PROMISE_NAMES.map(
      (promise) => this.verdicts.get(promise) ?? { promise, is: 'untried', seen: 'an earlier check failed' },
    );
  }

  private async walk(): Promise<void> {
    const { stage } = this;
    if (!(await this.runCheck('join', () => join(stage)))) {
      return;
    }
    await this.runCheck('heartbeat', () => beatTwice(stage));
    if (!(await this.runCheck('certificate', () => renewCertificate(stage)))) {
      await stage.restartWithoutState();
    }
    await stage.rememberForeign();
    const first = randomUUID();
    if (await this.runCheck('provision', () => machines.provision(stage, first))) {
      await this.checkMachines(first);
    }
    await this.runCheck('failure', () => machines.askForTheImpossible(stage, randomUUID()));
    await this.runCheck('newer', () => speakNewer(stage, randomUUID()));
    await this.evaluateInventory('inventory-again', () => listAgain(stage));
  }

  private async checkMachines(first: string): Promise<void> {
    const { stage } = this;
    const machine = stage.machineFor(first);
    await this.runCheck('description', async () => machines.describe(machine));
    const isReady = await this.runCheck('ready', () => machines.findReady(stage, first, machine));
    await this.evaluateDataDisk(machine, isReady);
    await this.runCheck('progress', async () => machines.compareProgress(stage, first, machine));
    await this.runCheck('lease', async () => machines.countRenewals(stage));
    await this.runCheck('fencing', () => machines.loseLease(stage, first));
    const { registrations } = stage.service;
    await this.runCheck('restart', () => machines.killHalfWay(stage, randomUUID()));
    await this.runCheck('identity', async () => machines.countRegistrations(stage, registrations));
    await this.evaluateInventory('inventory', () => machines.findMissing(stage));
    await this.evaluateCapacity(machine);
    await this.evaluateServiceAddresses(first);
    await this.runCheck('one-machine', async () => machines.findSurplus(stage, first, machine));
    await this.evaluatePower('power-state', () => power.reportsRunning(stage, first));
    await this.evaluatePower('power-cycle', () => power.survivesCycle(stage, first));
    await this.evaluateInstallation('rejoin', first, joinsAgain);
    await this.evaluateInstallation('installation', first, finishesInstallation);
    await this.evaluatePower('only-if-stopped', () => power.keepsRunningMachine(stage, first));
    await this.runCheck('outage', () => simulateOutage(stage));
    await this.runCheck('deprovision', () => removeAll(stage));
    await this.runCheck('absent', () => removeAbsent(stage, [first, randomUUID()]));
    await this.evaluatePower('power-absent', () => power.reportsAbsent(stage, first));
  }

  private async evaluateDataDisk(machine: Machine, isReady: boolean): Promise<boolean> {
    const promise = 'data-disk';
    if (!declaresDataDisks(this.stage)) {
      return this.record({ promise, is: 'skipped', seen: 'it does not set supports_data_disks' });
    }
    return isReady && this.runCheck(promise, () => findDataDisk(this.stage, machine));
  }

  private async evaluateCapacity(machine: Machine): Promise<boolean> {
    const { capacity } = this.stage.service;
    return capacity === undefined
      ? this.record({ promise: 'capacity', is: 'skipped', seen: 'no heartbeat has had a capacity' })
      : this.runCheck('capacity', async () => describeCapacity(capacity, machine));
  }

  private async evaluateServiceAddresses(clusterId: string): Promise<boolean> {
    const promise = 'service-addresses';
    return this.stage.service.addresses.isSupported
      ? this.runCheck(promise, () => followsAssignments(this.stage, clusterId))
      : this.record({
          promise,
          is: 'skipped',
          seen: 'its heartbeat does not set supports_service_addresses',
        });
  }

  private async evaluatePower(promise: PromiseName, probe: () => Promise<string>): Promise<boolean> {
    return this.stage.service.power.isSupported
      ? this.runCheck(promise, probe)
      : this.record({ promise, is: 'skipped', seen: 'its heartbeat does not set supports_power' });
  }

  private async evaluateInstallation(
    promise: PromiseName,
    requestId: string,
    probe: (stage: CheckStage, requestId: string) => Promise<string>,
  ): Promise<boolean> {
    return this.stage.machineFor(requestId).awaitsInstallation === true
      ? this.runCheck(promise, () => probe(this.stage, requestId))
      : this.record({ promise, is: 'skipped', seen: 'its machine does not set awaits_installation' });
  }

  private async evaluateInventory(promise: PromiseName, probe: () => Promise<string>): Promise<boolean> {
    return this.stage.service.lacksInventory
      ? this.record({ promise, is: 'skipped', seen: 'its heartbeat sets lacks_inventory' })
      : this.runCheck(promise, probe);
  }

  private async runCheck(promise: PromiseName, probe: () => Promise<string>): Promise<boolean> {
    this.stage.ensureRunning();
    let verdict: Verdict;
    try {
      verdict = { promise, is: 'kept', seen: await probe() };
    } catch (error) {
      if (!(error instanceof BrokenPromise)) {
        throw error;
      }
      verdict = { promise, is: 'broken', seen: error.message };
    }
    return this.record(verdict);
  }

  private record(verdict: Verdict): boolean {
    this.verdicts.set(verdict.promise, verdict);
    this.onVerdict(verdict);
    return verdict.is === 'kept';
  }
}
