/** Maintenance of the simulation's etcd, which has alarms but no database size. */
import { DomainError } from '../../../src/domain/shared/errors';
import { DEFAULT_ETCD_QUOTA_BYTES } from '../../../src/domain/sizes/size-tiers';
import { EtcdMaintenance } from '../../../src/reconcile/ports/etcd-maintenance';
import type { ConfiguredTarget } from '../../../src/reconcile/ports/talos-machines';
import type { Machine } from './machine';
import type { Surroundings } from './talos-api';

export class FakeEtcdMaintenance extends EtcdMaintenance {
  constructor(private readonly world: Surroundings) {
    super();
  }

  async readQuota(target: ConfiguredTarget): Promise<number> {
    await this.reach(target);
    return DEFAULT_ETCD_QUOTA_BYTES;
  }

  async compact(target: ConfiguredTarget): Promise<void> {
    await this.reach(target);
  }

  async promote(target: ConfiguredTarget, _facts: unknown, memberId: string): Promise<void> {
    const { center } = this.world;
    const etcd = center.etcdOf(await this.reach(target));
    const member = etcd?.members.find(({ id }) => id === memberId);
    if (etcd === undefined || member === undefined || !center.promote(etcd, member)) {
      throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'the learner has not caught up');
    }
  }

  async defragment(target: ConfiguredTarget): Promise<void> {
    const { clusterId, ref } = await this.reach(target);
    if (this.world.runningBackupOf(clusterId) !== undefined) {
      this.world.break(`defragmentsWithoutSnapshot: ${ref} was defragmented during a backup`);
    }
  }

  async disarm(target: ConfiguredTarget): Promise<void> {
    (await this.reach(target)).hasAlarmUntil = 0;
  }

  private async reach({ talosEndpoint }: ConfiguredTarget): Promise<Machine> {
    const { center, clock, random, faultRates } = this.world;
    await clock.sleep(1_000);
    const machine = center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform !== true || random.chance(faultRates.lostAnswers)) {
      throw new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'the machine does not answer');
    }
    return machine;
  }
}
