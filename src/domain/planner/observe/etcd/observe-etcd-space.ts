/** Which etcd members respond, and whether etcd has reached its quota. */
import type { EtcdFacts } from '../../../machines/machine-facts';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';

export type ServingMember = MachineView & { readonly etcd: EtcdFacts };

/** Lists the etcd voters that respond and have a leader, with or without an alarm. */
export const servingMembers = oncePer((snapshot: ClusterSnapshot): readonly ServingMember[] =>
  snapshot.machines.flatMap((machine) => {
    const etcd = machine.facts?.etcd;
    return !machine.gone && etcd?.leaderId !== undefined && !etcd.isLearner ? [{ ...machine, etcd }] : [];
  }),
);

/** Whether a NOSPACE alarm has made etcd read-only. False if there is also another alarm, such as CORRUPT. */
export function isOutOfSpace(snapshot: ClusterSnapshot): boolean {
  const alarms = servingMembers(snapshot).flatMap(({ etcd }) => etcd.alarms);
  return alarms.length > 0 && alarms.every((alarm) => alarm === 'NOSPACE');
}
