/**
 * Abandons the machines of a lost site that a restore or a deletion would wait for. A machine that answers is wiped as
 * usual. Tenants read the message, so it names no provider.
 */
import { hasOutage } from '../../machines/machine-outages';
import { counted } from '../../shared/counted';
import { machinesByRequest, type ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';

export function abandonLostMachines(snapshot: ClusterSnapshot): ClusterStep | undefined {
  const atLostSite = snapshot.requests.filter(({ isAtLostSite }) => isAtLostSite === true);
  if (atLostSite.length === 0 || !isDiscardingEtcd(snapshot)) {
    return undefined;
  }
  const machines = machinesByRequest(snapshot);
  const requestIds = atLostSite
    .map(({ id }) => id)
    .filter((id) => {
      const machine = machines.get(id);
      return machine === undefined || machine.gone || hasOutage(machine, 'silence');
    });
  const because = `the infrastructure of ${counted(requestIds.length, 'control-plane machine')} is lost`;
  return requestIds.length === 0
    ? undefined
    : step('AbandonMachines', snapshot.cluster.name, because, { requestIds });
}

/** A requested restore has verified its backup once it has begun. An automatic rebuild begins when its machine is gone. */
function isDiscardingEtcd({ cluster }: ClusterSnapshot): boolean {
  const { restore, bootstrappedAt, deleteRequestedAt, teardownStartedAt } = cluster;
  if (deleteRequestedAt !== undefined) {
    return teardownStartedAt !== undefined;
  }
  return restore?.begunAt === undefined ? restore?.replaces !== undefined : bootstrappedAt === undefined;
}
