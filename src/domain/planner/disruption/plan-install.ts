/** Gives a machine in maintenance mode its first config, and notices when the Talos installation fails. */
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { whyNotJoin } from '../../machines/evaluate-join';
import { findAddressClash } from '../../network/address-clash';
import { describeOverlap } from '../../network/subnet-overlap';
import { clashingAddress } from '../observe/supply/observe-move';
import { describeCause } from '../observe/health/describe-installation';
import { subnetOverlapOf } from '../observe/health/observe-subnets';
import { platformAddresses } from '../observe/health/platform-addresses';
import { missedItsImage } from '../../machines/long-probes';

/** Talos reboots into maintenance mode when its installer fails before partitioning. Only its kernel log says why. */
export function installStep(snapshot: ClusterSnapshot, machine: MachineView, because: string): ClusterStep {
  const { cluster } = snapshot;
  const { id: machineId, hostname, configHash, configRejection, resetSentAt, history } = machine;
  const { configAppliedAt = machine.firstSeenAt } = machine;
  const wasWiped =
    resetSentAt !== undefined ||
    (cluster.restore?.begunAt !== undefined && configAppliedAt <= cluster.restore.begunAt);
  if (configHash === machine.desiredConfigHash && !wasWiped && history.healthyAt === undefined) {
    const earlier = configRejection?.hash === configHash ? (configRejection.failedInstalls ?? 0) : 0;
    const cause = machine.installFailure && describeCause(snapshot, machine, machine.installFailure);
    const fields = { machineId, count: earlier + 1, ...(cause !== undefined && { cause }) };
    return step('RecordFailedInstall', hostname, 'the machine is back in maintenance mode', fields);
  }
  return step('ApplyConfig', hostname, because, { machineId, mode: 'maintenance' });
}

/** Explains why a machine must not be installed with this cluster's config; undefined if it may. */
export function whyNotInstall(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const { spec } = snapshot.cluster;
  const { facts } = machine;
  const unprepared = facts?.contact === 'maintenance' ? whyUnprepared(snapshot, machine) : undefined;
  if (unprepared !== undefined) {
    return unprepared;
  }
  if (clashingAddress(snapshot, machine) !== undefined) {
    return 'the machine cannot be used';
  }
  return (
    whyNotJoin(facts, spec.talosVersion) ??
    whyWrongImage(machine) ??
    checkSubnets(snapshot, machine) ??
    checkAddresses(snapshot, machine)
  );
}

function whyUnprepared({ cluster }: ClusterSnapshot, machine: MachineView): string | undefined {
  // Until it reports, the provider may stop the machine again.
  if (machine.rejoin?.isPending === true) {
    return 'the machine is being restarted';
  }
  if (missedItsImage(machine)) {
    return 'its image has not been read yet';
  }
  if (machine.awaitsGatewayPort === true) {
    return 'a machine without SideroLink needs a gateway port, which the cluster does not have yet';
  }
  return machine.linked !== true && cluster.spec.features.diskEncryption
    ? 'disk encryption needs a machine that connects by SideroLink'
    : undefined;
}

/** Without a config the cluster does not start, so its subnets can still be changed. */
function checkSubnets(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const overlap = machine.facts?.contact === 'maintenance' ? subnetOverlapOf(snapshot, machine) : undefined;
  if (overlap?.isFatal !== true) {
    return undefined;
  }
  const remedy =
    snapshot.cluster.bootstrappedAt === undefined
      ? `choose another range in cluster.network.${overlap.field}`
      : 'the machine needs an address outside it';
  return `${describeOverlap(overlap, 'this machine')}; ${remedy}`;
}

/**
 * Talos skips the installer if it is on the disk already, so a config would start such a machine with the image that it
 * came with. Only SideroLink allows an upgrade before the first config.
 */
export function whyWrongImage(machine: MachineView): string | undefined {
  const { facts, linked, wantedSchematic, installation } = machine;
  const isNew = facts?.contact === 'maintenance' && installation !== 'ConfigApplied';
  if (!isNew || linked !== true || wantedSchematic === undefined || facts.schematicId === wantedSchematic) {
    return undefined;
  }
  if (facts.isInstalled === undefined) {
    return 'it is not known yet whether Talos is installed';
  }
  return facts.isInstalled && facts.lacksBootLoader !== true ? 'the machine has another image' : undefined;
}

/** A managed cluster's worker waits until its addresses can be compared with the control plane's. */
function checkAddresses(snapshot: ClusterSnapshot, { role, facts }: MachineView): string | undefined {
  const { managed, bootstrappedAt } = snapshot.cluster;
  const addresses = facts?.contact === 'maintenance' ? (facts.network?.addresses ?? []) : [];
  if (!managed || role !== 'worker' || addresses.length === 0) {
    return undefined;
  }
  const platform = platformAddresses(snapshot);
  const isKnown =
    bootstrappedAt !== undefined ||
    platform.controlPlane.length >= (controlPlaneSet(snapshot)?.replicas ?? 0);
  return (
    findAddressClash(addresses, platform) ??
    (isKnown ? undefined : "the control plane's addresses are not known yet")
  );
}
