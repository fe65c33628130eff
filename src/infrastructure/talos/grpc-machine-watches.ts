import {
  EtcdMemberAlarm_AlarmType,
  MachineServiceService,
} from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import { MachineWatches, type WatchTerms } from '../../reconcile/ports/machine-watches';
import { areAllHealthy, type ObjectWatch } from '../../reconcile/runtime/idle-watch';
import { isKubernetesReady } from '../kubernetes/kubernetes-readiness';
import { lacksAgents } from '../kubernetes/lacks-agents';
import { listServingRequests } from '../kubernetes/serving-requests';
import type { ClientIdentities } from './connection/client-identities';
import { findLeaderless } from './probe/find-leaderless';
import { machineStatus } from './probe/gather-machine-facts';
import { listOfferedPods, STATIC_POD_STATUSES } from './probe/gather-components';
import { readDiskSpace } from './probe/read-disk-space';
import { isDiskFull } from '../../domain/machines/disk-space';
import { listResources } from './read-resource';
import { splitEndpoint } from '../../platform/network/machine-dialer';
import type { TalosConnection } from './connection/talos-connection';
import { withConnection } from './connection/shared-connections';
import { AUTOSCALER } from '../../domain/autoscaling/autoscaler-pod';
import { CallTimer } from './connection/call-timer';
import { ignoreLag } from '../../domain/shared/worker-lags';

const TIMEOUT_MS = 5_000;

/** Checks machine health through one Talos resource that sums up its services, static pods and node. */
export class GrpcMachineWatches extends MachineWatches {
  constructor(private readonly identities: ClientIdentities) {
    super();
  }

  async watch(
    target: ConfiguredTarget,
    { wholeCluster, hasFullDisk = false }: WatchTerms,
  ): Promise<ObjectWatch> {
    const identity = await this.identities.talosAdmin(target.secrets);
    return {
      isHealthy: () =>
        withConnection(target.talosEndpoint, identity, async (connection, discard) => {
          const timer = new CallTimer(TIMEOUT_MS);
          const check = (ask: (deadline: number) => Promise<boolean>): Promise<boolean | undefined> =>
            timer
              .run(ask)
              .catch(ignoreLag)
              .catch(() => {
                discard();
                return false;
              });
          const checks = [
            (deadline: number) => isReady(connection, deadline),
            ...(target.role === 'control-plane'
              ? [(deadline: number) => this.runsKubernetes(target, connection, deadline)]
              : [(deadline: number) => isDiskAsKnown(hasFullDisk, connection, deadline)]),
            ...(wholeCluster
              ? [
                  (deadline: number) => isQuiet(connection, deadline),
                  (deadline: number) => this.runsPods(target, connection, deadline),
                ]
              : []),
          ];
          return areAllHealthy(await Promise.all(checks.map(check)));
        }),
    };
  }

  /** Whether no leader lease has expired, the API server has an agent if it needs one, and no worker awaits a certificate. */
  private async runsPods(
    { kubernetesEndpoint, secrets, agentNode, servingNodes = [] }: ConfiguredTarget,
    connection: TalosConnection,
    deadline: number,
  ): Promise<boolean> {
    const api = {
      ...splitEndpoint(kubernetesEndpoint),
      identity: await this.identities.kubernetesAdmin(secrets),
      isIdleCheck: true,
    };
    const [{ expiredLeases }, isAgentless, requests] = await Promise.all([
      listOfferedPods(connection, deadline).then((pods) => findLeaderless(pods, api, deadline)),
      agentNode !== undefined && lacksAgents(api, agentNode, deadline),
      servingNodes.length > 0 ? listServingRequests(api, servingNodes, deadline) : [],
    ]);
    return expiredLeases === undefined && !isAgentless && requests.length === 0;
  }

  /** Talos's readiness covers the static pods only while it has their statuses. Without them, ask the API server. */
  private async runsKubernetes(
    { kubernetesEndpoint, secrets }: ConfiguredTarget,
    connection: TalosConnection,
    deadline: number,
  ): Promise<boolean> {
    const statuses = await listResources(connection, STATIC_POD_STATUSES, deadline);
    if (statuses.some(({ id }) => !id.includes(`/${AUTOSCALER.name}-`))) {
      return true;
    }
    const identity = await this.identities.kubernetesAdmin(secrets);
    return isKubernetesReady({ ...splitEndpoint(kubernetesEndpoint), identity }, deadline);
  }
}

async function isReady(connection: TalosConnection, deadline: number): Promise<boolean> {
  const { stage, ready } = await machineStatus(connection, deadline);
  return stage === 'running' && ready === true;
}

/** A worker stays ready while its disk fills up, and while it is freed. */
async function isDiskAsKnown(
  hasFullDisk: boolean,
  connection: TalosConnection,
  deadline: number,
): Promise<boolean> {
  const { diskSpace } = await readDiskSpace(connection, deadline);
  return isDiskFull(hasFullDisk, diskSpace) === hasFullDisk;
}

/** Whether etcd has no alarms. Talos reports a member that is out of space as healthy. */
async function isQuiet({ machine }: TalosConnection, deadline: number): Promise<boolean> {
  const { messages } = await unary(machine, MachineServiceService.etcdAlarmList, {}, deadline);
  const alarms = messages.flatMap(({ memberAlarms }) => memberAlarms);
  return alarms.every(({ alarm }) => alarm === EtcdMemberAlarm_AlarmType.NONE);
}
