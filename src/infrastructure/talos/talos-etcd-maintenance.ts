/** etcd maintenance through the Talos API. Talos cannot compact or promote, so those go to etcd's JSON gateway. */
import { z } from 'zod';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import {
  EtcdMemberAlarm_AlarmType,
  MachineServiceService,
} from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import { readAtMost } from '../../platform/plumbing/read-at-most';
import { EtcdMaintenance } from '../../reconcile/ports/etcd-maintenance';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import {
  type ComponentTarget,
  etcdAt,
  requestComponent,
  requestMetrics,
} from '../monitoring/component-request';
import { readEtcdCounters } from '../monitoring/read-counters';
import { commandFailure } from './connection/call-failures';
import type { ClientIdentities } from './connection/client-identities';
import { TalosConnection } from './connection/talos-connection';

const CALL_MS = 15_000;
/** The timeout for calls that rewrite the etcd database. */
const REWRITE_MS = 5 * 60_000;
const MAX_RESPONSE_BYTES = 64 * 1024;
/** The closing quote matters: the error for a learner that lags begins with the same words. */
const ALREADY_VOTER = 'can only promote a learner member"';
const Status = z.object({ header: z.object({ revision: z.string() }) });

export class TalosEtcdMaintenance extends EtcdMaintenance {
  constructor(private readonly identities: ClientIdentities) {
    super();
  }

  readQuota(target: ConfiguredTarget, facts: MachineFacts | undefined): Promise<number> {
    return this.withEtcd(target, facts, async (etcd) => {
      const { body } = await requestMetrics(etcd, AbortSignal.timeout(CALL_MS));
      return (await readEtcdCounters(body)).quotaBytes;
    });
  }

  compact(target: ConfiguredTarget, facts: MachineFacts | undefined): Promise<void> {
    return this.withEtcd(target, facts, async (etcd) => {
      const { header } = Status.parse(
        JSON.parse((await post(etcd, '/v3/maintenance/status', {}, CALL_MS)).text),
      );
      // `physical` waits until the old revisions are gone from the file.
      const { status, text } = await post(
        etcd,
        '/v3/kv/compaction',
        { ...header, physical: true },
        REWRITE_MS,
      );
      if (status !== 200 && !text.includes('has been compacted')) {
        throw new Error(`compaction returned ${status}`);
      }
    });
  }

  promote(target: ConfiguredTarget, facts: MachineFacts | undefined, memberId: string): Promise<void> {
    return this.withEtcd(target, facts, async (etcd) => {
      const ID = BigInt(`0x${memberId}`).toString();
      const { status, text } = await post(etcd, '/v3/cluster/member/promote', { ID }, CALL_MS);
      if (status !== 200 && !text.includes(ALREADY_VOTER)) {
        throw new Error(`promotion returned ${status}`);
      }
    });
  }

  defragment(target: ConfiguredTarget): Promise<void> {
    return this.withTalos(target, async ({ machine }) => {
      await unary(machine, MachineServiceService.etcdDefragment, {}, Date.now() + REWRITE_MS);
    });
  }

  disarm(target: ConfiguredTarget): Promise<void> {
    return this.withTalos(target, async ({ machine }) => {
      // Talos clears every alarm, including those of members that the planner could not reach.
      const { messages } = await unary(
        machine,
        MachineServiceService.etcdAlarmList,
        {},
        Date.now() + CALL_MS,
      );
      if (
        messages.flatMap((m) => m.memberAlarms).some(({ alarm }) => alarm > EtcdMemberAlarm_AlarmType.NOSPACE)
      ) {
        throw new Error('etcd has an alarm other than NOSPACE');
      }
      await unary(machine, MachineServiceService.etcdAlarmDisarm, {}, Date.now() + CALL_MS);
    });
  }

  private async withEtcd<T>(
    { talosEndpoint, secrets }: ConfiguredTarget,
    facts: MachineFacts | undefined,
    call: (etcd: ComponentTarget) => Promise<T>,
  ): Promise<T> {
    const reported = { clientPort: facts?.etcd?.clientPort, talosVersion: facts?.talosVersion };
    try {
      return await call(etcdAt(talosEndpoint, reported, await this.identities.etcdClient(secrets)));
    } catch (error) {
      throw commandFailure(error);
    }
  }

  private async withTalos(
    { talosEndpoint, secrets }: ConfiguredTarget,
    call: (connection: TalosConnection) => Promise<void>,
  ): Promise<void> {
    const connection = TalosConnection.authenticated(
      talosEndpoint,
      await this.identities.talosAdmin(secrets),
    );
    try {
      await connection.closeAfter(call);
    } catch (error) {
      throw commandFailure(error);
    }
  }
}

async function post(
  etcd: ComponentTarget,
  path: string,
  body: object,
  timeoutMs: number,
): Promise<{ status: number; text: string }> {
  const response = await requestComponent(etcd, { path, body, signal: AbortSignal.timeout(timeoutMs) });
  const bytes = await readAtMost(response.body, MAX_RESPONSE_BYTES);
  if (bytes === undefined) {
    throw new Error('the response is too large');
  }
  return { status: response.status, text: bytes.toString('utf8') };
}
