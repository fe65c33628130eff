/** Reboots a broken old machine, so that a successor which has failed need not take its place. */
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { findBrokenPredecessor } from '../observe/supply/broken-predecessor';
import { sendRepair } from './plan-repair';

export function planPredecessorReboot(snapshot: ClusterSnapshot): Decision {
  const broken = findBrokenPredecessor(snapshot);
  if (broken === undefined) {
    return NOTHING;
  }
  const { machine, since, wasRebooted } = broken;
  const message = 'neither the machine nor its successor works';
  const next =
    wasRebooted || machine.remediationPaused === true
      ? waitFor({ on: machine.hostname, cause: 'PredecessorReboot' })
      : sendRepair(snapshot, machine, { action: 'Reboot' }, { message, since });
  return { ...next, holds: `${machine.hostname} gets a reboot before it may be given up` };
}
