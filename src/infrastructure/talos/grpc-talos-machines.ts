import { status } from '@grpc/grpc-js';
import type { MachineDisk } from '../../domain/storage/choose-install-disk';
import type { KubernetesObject } from '../../domain/manifest/read-manifest';
import { refuseIllegalUpgrade } from '../../domain/versions/check-upgrade-call';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import { ResetRequest_WipeMode, MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import {
  TalosMachines,
  type ConfiguredTarget,
  type ConfigMode,
  type ConfigVerdict,
  type LogSource,
  type PodContainer,
  type MachineImage,
  type ResetOptions,
  type RunningImage,
  type TalosUpgrade,
  type TalosTarget,
  type TalosRollbackCall,
} from '../../reconcile/ports/talos-machines';
import { commandFailure, isServiceError, messageOf } from './connection/call-failures';
import type { ClientIdentities } from './connection/client-identities';
import { reboot, upgradeAtOnce, writeTalos } from './install-talos';
import { readDiskSpace } from './probe/read-disk-space';
import { storeBeside, type ImageStore } from '../../domain/machines/installer-store';
import { listBootstrapManifests } from './list-bootstrap-manifests';
import { listDedicatedVolumes } from './list-dedicated-volumes';
import { listDisks } from './list-disks';
import { applyConfig, readConfig, stageConfig } from './machine-config-calls';
import { probeMachine } from './probe/probe-machine';
import { pullFailure, pullImage } from './pull-image';
import { readLog } from './read-log';
import { restartContainer } from './restart-container';
import { enforcesSelinux, readRunningImage } from './read-running-image';
import { verifyMachine } from './verify-machine';
import { TalosConnection } from './connection/talos-connection';
import { closeConnections, withConnection } from './connection/shared-connections';
import { wantsStaging } from '../../domain/versions/wants-staging';
import { talosHas } from '../../domain/versions/talos-capabilities';
import { rollBack } from './roll-back-talos';

export interface GrpcTalosMachinesOptions {
  readonly identities: ClientIdentities;
  readonly probeTimeoutMs?: number;
}

const PROBE_TIMEOUT_MS = 5_000;
/** This timeout is shorter than any reconcile step's deadline, so that the call ends first. */
const COMMAND_TIMEOUT_MS = 60_000;
/** The timeout for calls that stop a service. Talos abandons them halfway when the deadline passes. */
const SERVICE_TIMEOUT_MS = 3 * 60_000;
/** The timeout is long because the machine pulls the installer before it responds. */
const UPGRADE_TIMEOUT_MS = 10 * 60_000;

export class GrpcTalosMachines extends TalosMachines {
  constructor(private readonly options: GrpcTalosMachinesOptions) {
    super();
  }

  probe(target: TalosTarget): Promise<MachineFacts> {
    return probeMachine(target, this.options.probeTimeoutMs ?? PROBE_TIMEOUT_MS, this.options.identities);
  }

  listDisks(target: TalosTarget, mode: ConfigMode): Promise<readonly MachineDisk[]> {
    return this.command(target, listDisks, mode);
  }

  readRunningImage(target: TalosTarget, mode: ConfigMode): Promise<RunningImage> {
    return this.command(target, readRunningImage, mode);
  }

  applyConfig(target: TalosTarget, yaml: string, mode: ConfigMode): Promise<ConfigVerdict> {
    return this.command(
      target,
      (connection, deadline) => applyConfig(connection, yaml, mode, deadline),
      mode,
    );
  }

  stageConfig(target: ConfiguredTarget, yaml: string): Promise<void> {
    return this.command(target, (connection, deadline) => stageConfig(connection, yaml, deadline));
  }

  readConfig(target: ConfiguredTarget): Promise<string> {
    return this.command(target, readConfig);
  }

  readLog(target: ConfiguredTarget, source: LogSource): Promise<string> {
    return this.command(target, (connection, deadline) => readLog(connection, source, deadline));
  }

  async bootstrap(
    target: ConfiguredTarget,
    from?: 'recover',
  ): Promise<'started' | 'already-bootstrapped' | 'not-yet'> {
    const request = { recoverEtcd: from === 'recover', recoverSkipHashCheck: false };
    try {
      await this.withIdentity(target, ({ machine }) =>
        unary(machine, MachineServiceService.bootstrap, request, this.commandDeadline(SERVICE_TIMEOUT_MS)),
      );
      return 'started';
    } catch (error) {
      switch (isServiceError(error) ? error.code : undefined) {
        case status.ALREADY_EXISTS:
          return 'already-bootstrapped';
        case status.FAILED_PRECONDITION:
          return 'not-yet';
        default:
          throw commandFailure(error);
      }
    }
  }

  async upgrade(
    target: ConfiguredTarget,
    { image, installer, imageStore, beforeReboot, mode, ...call }: TalosUpgrade,
  ): Promise<void> {
    refuseIllegalUpgrade(call);
    const deadline = Date.now() + UPGRADE_TIMEOUT_MS;
    const { observed } = call;
    const send = async (connection: TalosConnection): Promise<void> => {
      if (!talosHas('lifecycleService', observed)) {
        // Maintenance mode refuses a staged upgrade.
        const stage = mode !== 'maintenance' && wantsStaging(observed);
        return upgradeAtOnce(connection, { image, stage }, deadline);
      }
      const store =
        imageStore === 'disk' ? await chooseStore(connection, this.commandDeadline()) : imageStore;
      await writeTalos(connection, { observed, image, installer, imageStore: store }, deadline);
      await beforeReboot?.();
      return reboot(connection, this.commandDeadline());
    };
    try {
      await (mode === 'maintenance' ? this.withoutIdentity(target, send) : this.withIdentity(target, send));
    } catch (error) {
      throw isServiceError(error) ? commandFailure(error) : error;
    }
  }

  rollBack(target: ConfiguredTarget, call: TalosRollbackCall): Promise<void> {
    return this.command(target, (connection, deadline) => rollBack(connection, call, deadline));
  }

  bootstrapManifests(target: ConfiguredTarget): Promise<readonly KubernetesObject[]> {
    return this.command(target, listBootstrapManifests);
  }

  async restartKubelet(target: ConfiguredTarget): Promise<void> {
    await this.command(target, ({ machine }) =>
      unary(
        machine,
        MachineServiceService.serviceRestart,
        { id: 'kubelet' },
        this.commandDeadline(SERVICE_TIMEOUT_MS),
      ),
    );
  }

  restartContainer(target: ConfiguredTarget, container: PodContainer): Promise<void> {
    return this.command(target, (connection, deadline) => restartContainer(connection, container, deadline));
  }

  reboot(target: ConfiguredTarget): Promise<void> {
    return this.command(target, reboot);
  }

  async shutDown(target: ConfiguredTarget): Promise<void> {
    await this.command(target, ({ machine }, deadline) =>
      unary(machine, MachineServiceService.shutdown, { force: true }, deadline),
    );
  }

  async forfeitLeadership(target: ConfiguredTarget): Promise<void> {
    await this.command(target, ({ machine }, deadline) =>
      unary(machine, MachineServiceService.etcdForfeitLeadership, {}, deadline),
    );
  }

  async leaveEtcd(target: ConfiguredTarget): Promise<void> {
    await this.command(target, ({ machine }) =>
      unary(machine, MachineServiceService.etcdLeaveCluster, {}, this.commandDeadline(SERVICE_TIMEOUT_MS)),
    );
  }

  async removeMember(via: ConfiguredTarget, memberId: string): Promise<void> {
    const request = { memberId: BigInt(`0x${memberId}`) };
    try {
      await this.withIdentity(via, ({ machine }) =>
        unary(machine, MachineServiceService.etcdRemoveMemberById, request, this.commandDeadline()),
      );
    } catch (error) {
      if (!/member not found/i.test(messageOf(error))) {
        throw commandFailure(error);
      }
    }
  }

  async pullImages(
    target: ConfiguredTarget,
    talosVersion: string,
    images: readonly MachineImage[],
  ): Promise<void> {
    const deadline = Date.now() + UPGRADE_TIMEOUT_MS;
    for (const one of images) {
      await this.withIdentity(target, (connection) =>
        pullImage(connection, talosVersion, one, deadline),
      ).catch((error: unknown) => {
        throw pullFailure(error, one.image) ?? commandFailure(error);
      });
    }
  }

  async reset(
    target: ConfiguredTarget,
    { wipeLabels, wipeIfDedicated = [], reboot }: ResetOptions,
  ): Promise<void> {
    if (wipeLabels.length === 0) {
      // Talos reads an empty list as the whole system disk, which leaves the machine unbootable.
      throw new Error('a reset must list the partitions to wipe');
    }
    const request = {
      graceful: false,
      reboot,
      userDisksToWipe: [],
      mode: ResetRequest_WipeMode.ALL,
    };
    await this.command(target, async (connection, deadline) => {
      const dedicated = await listDedicatedVolumes(connection, deadline);
      // Wipe dedicated volumes first: once STATE is wiped, an interrupted reset cannot be sent again.
      const labels = [...wipeIfDedicated.filter((label) => dedicated.includes(label)), ...wipeLabels];
      const systemPartitionsToWipe = labels.map((label) => ({ label, wipe: true }));
      await unary(
        connection.machine,
        MachineServiceService.reset,
        { ...request, systemPartitionsToWipe },
        deadline,
      );
    });
  }

  /** Closes all connections; a later call opens new ones. */
  close(): void {
    closeConnections();
  }

  /** Makes a call and translates its failure. A machine in maintenance mode is called without a client certificate. */
  private async command<T>(
    target: TalosTarget,
    call: (connection: TalosConnection, deadline: number) => Promise<T>,
    mode?: ConfigMode,
  ): Promise<T> {
    const send = (connection: TalosConnection): Promise<T> => call(connection, this.commandDeadline());
    try {
      return await (mode === 'maintenance'
        ? this.withoutIdentity(target, send)
        : this.withIdentity(target, send));
    } catch (error) {
      throw commandFailure(error);
    }
  }

  private async withIdentity<T>(
    target: TalosTarget,
    call: (connection: TalosConnection) => Promise<T>,
  ): Promise<T> {
    if (target.secrets === undefined) {
      throw new Error('this call needs the secrets of the cluster');
    }
    return withConnection(
      target.talosEndpoint,
      await this.options.identities.talosAdmin(target.secrets),
      call,
    );
  }

  private async withoutIdentity<T>(
    target: TalosTarget,
    call: (connection: TalosConnection) => Promise<T>,
  ): Promise<T> {
    return TalosConnection.unauthenticated(target.talosEndpoint).closeAfter(async (connection) => {
      await verifyMachine(connection, target, this.commandDeadline());
      return call(connection);
    });
  }

  private commandDeadline(timeoutMs: number = COMMAND_TIMEOUT_MS): number {
    return Date.now() + timeoutMs;
  }
}

/** Stored facts cannot tell whether the disk is full, because probes read only a worker's. */
async function chooseStore(connection: TalosConnection, deadline: number): Promise<ImageStore> {
  const disk = await readDiskSpace(connection, deadline);
  return storeBeside({ ...disk, enforcesSelinux: await enforcesSelinux(connection, deadline) });
}
