import { createHash } from 'node:crypto';
import { status } from '@grpc/grpc-js';
import type { Disk } from '../../domain/disk/disk-selector';
import { trustedBundle } from '../../domain/machine-config/rotate-authorities';
import type { SecretsBundle } from '../../domain/machine-config/secrets-bundle';
import type { KubernetesObject } from '../../domain/manifest/read-manifest';
import { refuseIllegalUpgrade } from '../../domain/version/judge-upgrade-call';
import type { MachineFacts } from '../../domain/machine/machine-facts';
import {
  ApplyConfigurationRequest_Mode,
  ResetRequest_WipeMode,
  type ApplyConfiguration,
  type ApplyConfigurationResponse,
  MachineServiceService,
} from '../../generated/proto/talos/machine/machine';
import {
  TalosMachines,
  type ConfiguredTarget,
  type ConfigMode,
  type ConfigVerdict,
  type MachineImage,
  type ResetOptions,
  type TalosUpgrade,
  type TalosTarget,
} from '../../reconcile/ports/talos-machines';
import { BoundedCache } from '../../platform/bounded-cache';
import { commandFailure, isServiceError, wordsOf } from './call-failures';
import type { ClientIdentities } from './client-identities';
import { reboot, upgradeAtOnce, writeTalos } from './install-talos';
import { listBootstrapManifests } from './list-bootstrap-manifests';
import { listDedicatedVolumes } from './list-dedicated-volumes';
import { listDisks } from './list-disks';
import { probeMachine } from './probe-machine';
import { hasNewServices, pullFailure, pullImage } from './pull-image';
import { refuseStranger } from './refuse-stranger';
import { TalosConnection, unary } from './talos-connection';

export interface GrpcTalosMachinesOptions {
  readonly identities: ClientIdentities;
  readonly now: () => Date;
  readonly probeTimeoutMs?: number;
  readonly commandTimeoutMs?: number;
  readonly upgradeTimeoutMs?: number;
}

const PROBE_TIMEOUT_MS = 5_000;
/** Shorter than any step's deadline, so that the step ends by itself. */
const COMMAND_TIMEOUT_MS = 60_000;
/** For calls that stop a service. Talos abandons them half-way when the deadline passes. */
const SERVICE_TIMEOUT_MS = 3 * 60_000;
/** The machine pulls the installer before it answers. */
const UPGRADE_TIMEOUT_MS = 10 * 60_000;
const CACHED_CONNECTIONS = 512;
/** Certificates are renewed after twelve hours; connections made with the old ones must go then. */
const CONNECTION_AGE_MS = 6 * 3_600_000;

export class GrpcTalosMachines extends TalosMachines {
  private readonly connections: BoundedCache<TalosConnection>;

  constructor(private readonly options: GrpcTalosMachinesOptions) {
    super();
    this.connections = new BoundedCache({
      maxEntries: CACHED_CONNECTIONS,
      maxAgeMs: CONNECTION_AGE_MS,
      now: () => options.now().getTime(),
      onEvict: (connection) => connection.close(),
    });
  }

  probe(target: TalosTarget): Promise<MachineFacts> {
    return probeMachine(target, this.options.probeTimeoutMs ?? PROBE_TIMEOUT_MS, {
      connect: (secrets) => this.connect(target.talosEndpoint, secrets),
      forget: (secrets) => this.connections.delete(connectionKey(target.talosEndpoint, secrets)),
      kubernetesIdentity: (secrets) => this.options.identities.kubernetesAdmin(secrets),
    });
  }

  async listDisks(target: TalosTarget, mode: ConfigMode): Promise<readonly Disk[]> {
    const call = (connection: TalosConnection): Promise<readonly Disk[]> =>
      listDisks(connection, this.commandDeadline());
    try {
      return await (mode === 'maintenance'
        ? this.withoutIdentity(target, call)
        : this.withIdentity(target, call));
    } catch (error) {
      throw commandFailure(error);
    }
  }

  async applyConfig(target: TalosTarget, yaml: string, mode: ConfigMode): Promise<ConfigVerdict> {
    const send = (
      wanted: ApplyConfigurationRequest_Mode,
      dryRun: boolean,
    ): Promise<ApplyConfigurationResponse> => {
      const request = { data: Buffer.from(yaml), mode: wanted, dryRun, tryModeTimeout: undefined };
      const call = ({ machine }: TalosConnection): Promise<ApplyConfigurationResponse> =>
        unary(machine, MachineServiceService.applyConfiguration, request, this.commandDeadline());
      return mode === 'maintenance'
        ? this.withoutIdentity(target, async (connection) => {
            await refuseStranger(connection, target, this.commandDeadline());
            return call(connection);
          })
        : this.withIdentity(target, call);
    };
    const { AUTO, NO_REBOOT, REBOOT } = ApplyConfigurationRequest_Mode;
    try {
      const { messages } = await send(mode === 'live' ? NO_REBOOT : AUTO, false);
      return { outcome: 'applied', message: describe(messages[0]) };
    } catch (error) {
      if (!isServiceError(error) || error.code !== status.INVALID_ARGUMENT) {
        throw commandFailure(error);
      }
      const refused = { outcome: 'rejected', message: wordsOf(error) } as const;
      if (mode !== 'live') {
        return refused;
      }
      // Talos says "invalid" for both: asked what it would do if it were let, it tells them apart.
      const trial = await send(AUTO, true).catch(() => undefined);
      return trial?.messages[0]?.mode === REBOOT ? { ...refused, outcome: 'needs-reboot' } : refused;
    }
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

  async upgrade(target: ConfiguredTarget, { image, beforeReboot, ...call }: TalosUpgrade): Promise<void> {
    refuseIllegalUpgrade(call);
    const deadline = Date.now() + (this.options.upgradeTimeoutMs ?? UPGRADE_TIMEOUT_MS);
    const { observed } = call;
    try {
      await this.withIdentity(target, async (connection) => {
        if (!hasNewServices(observed)) {
          return upgradeAtOnce(connection, { observed, image }, deadline);
        }
        await writeTalos(connection, { observed, image }, deadline);
        await beforeReboot();
        return reboot(connection, this.commandDeadline());
      });
    } catch (error) {
      throw isServiceError(error) ? commandFailure(error) : error;
    }
  }

  async bootstrapManifests(target: ConfiguredTarget): Promise<readonly KubernetesObject[]> {
    try {
      return await this.withIdentity(target, (connection) =>
        listBootstrapManifests(connection, this.commandDeadline()),
      );
    } catch (error) {
      throw commandFailure(error);
    }
  }

  async restartKubelet(target: ConfiguredTarget): Promise<void> {
    try {
      await this.withIdentity(target, ({ machine }) =>
        unary(
          machine,
          MachineServiceService.serviceRestart,
          { id: 'kubelet' },
          this.commandDeadline(SERVICE_TIMEOUT_MS),
        ),
      );
    } catch (error) {
      throw commandFailure(error);
    }
  }

  async forfeitLeadership(target: ConfiguredTarget): Promise<void> {
    try {
      await this.withIdentity(target, ({ machine }) =>
        unary(machine, MachineServiceService.etcdForfeitLeadership, {}, this.commandDeadline()),
      );
    } catch (error) {
      throw commandFailure(error);
    }
  }

  async leaveEtcd(target: ConfiguredTarget): Promise<void> {
    try {
      await this.withIdentity(target, ({ machine }) =>
        unary(machine, MachineServiceService.etcdLeaveCluster, {}, this.commandDeadline(SERVICE_TIMEOUT_MS)),
      );
    } catch (error) {
      throw commandFailure(error);
    }
  }

  async removeMember(via: ConfiguredTarget, memberId: string): Promise<void> {
    const request = { memberId: BigInt(`0x${memberId}`) };
    try {
      await this.withIdentity(via, ({ machine }) =>
        unary(machine, MachineServiceService.etcdRemoveMemberById, request, this.commandDeadline()),
      );
    } catch (error) {
      if (!/member not found/i.test(wordsOf(error))) {
        throw commandFailure(error);
      }
    }
  }

  async pullImages(
    target: ConfiguredTarget,
    talosVersion: string,
    images: readonly MachineImage[],
  ): Promise<void> {
    const deadline = Date.now() + (this.options.upgradeTimeoutMs ?? UPGRADE_TIMEOUT_MS);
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
      // Talos reads an empty list as the whole system disk, after which the machine boots nothing any more.
      throw new Error('a reset names the partitions to wipe');
    }
    const request = {
      graceful: false,
      reboot,
      userDisksToWipe: [],
      mode: ResetRequest_WipeMode.ALL,
    };
    try {
      await this.withIdentity(target, async (connection) => {
        const deadline = this.commandDeadline();
        const dedicated = await listDedicatedVolumes(connection, deadline);
        // These go first: once STATE is wiped, an interrupted reset cannot be sent again.
        const labels = [...wipeIfDedicated.filter((label) => dedicated.includes(label)), ...wipeLabels];
        const systemPartitionsToWipe = labels.map((label) => ({ label, wipe: true }));
        await unary(
          connection.machine,
          MachineServiceService.reset,
          { ...request, systemPartitionsToWipe },
          deadline,
        );
      });
    } catch (error) {
      throw commandFailure(error);
    }
  }

  /** Ends all connections; a later call makes new ones. */
  close(): void {
    this.connections.clear();
  }

  private async withIdentity<T>(
    target: TalosTarget,
    call: (connection: TalosConnection) => Promise<T>,
  ): Promise<T> {
    if (target.secrets === undefined) {
      throw new Error('this call needs the secrets of the cluster');
    }
    return call(await this.connect(target.talosEndpoint, target.secrets));
  }

  private async withoutIdentity<T>(
    { talosEndpoint }: TalosTarget,
    call: (connection: TalosConnection) => Promise<T>,
  ): Promise<T> {
    const connection = TalosConnection.unauthenticated(talosEndpoint);
    try {
      return await call(connection);
    } finally {
      connection.close();
    }
  }

  private async connect(endpoint: string, secrets: SecretsBundle): Promise<TalosConnection> {
    const identity = await this.options.identities.talosAdmin(secrets);
    const key = connectionKey(endpoint, secrets);
    const cached = this.connections.get(key);
    if (cached !== undefined) {
      return cached;
    }
    const connection = TalosConnection.authenticated(endpoint, identity);
    this.connections.set(key, connection);
    return connection;
  }

  private commandDeadline(timeoutMs: number = COMMAND_TIMEOUT_MS): number {
    return Date.now() + (this.options.commandTimeoutMs ?? timeoutMs);
  }
}

/** By endpoint and cluster: a machine that moved to another cluster is another peer. */
const connectionKey = (endpoint: string, secrets: SecretsBundle): string =>
  `${endpoint} ${createHash('sha256').update(trustedBundle(secrets, 'os')).digest('hex')}`;

function describe(answer: ApplyConfiguration | undefined): string {
  return [answer?.modeDetails ?? '', ...(answer?.warnings ?? [])].filter((line) => line !== '').join('\n');
}
