/** The simulated Talos API as one server sees it, with latency, lost calls and Talos's refusals. */
import type { WeightedPatch } from '../../../src/domain/machine-config/machine-config-input';
import { newestKubernetesCa, trustedBundle } from '../../../src/domain/machine-config/secrets/rotate-cas';
import { COMPONENT_NAMES } from '../../../src/domain/kubernetes/components';
import type { MachineFacts } from '../../../src/domain/machines/machine-facts';
import type { KubernetesObject } from '../../../src/domain/manifest/read-manifest';
import { DomainError } from '../../../src/domain/shared/errors';
import { refuseIllegalUpgrade, refuseIllegalRollback } from '../../../src/domain/versions/check-upgrade-call';
import {
  TalosMachines,
  type ConfigMode,
  type ConfiguredTarget,
  type ConfigVerdict,
  type PodContainer,
  type RunningImage,
  type TalosTarget,
  type TalosUpgrade,
  type TalosRollbackCall,
} from '../../../src/reconcile/ports/talos-machines';
import type { Exemptions } from '../exemptions';
import { runInstaller, writeSlot } from './run-installer';
import type { Actor, Clock } from './clock';
import type { DataCenter } from './data-center';
import type { SeededRandom } from './seeded-random';
import type { Etcd } from './etcd';
import { STATIC_PODS, type Period } from './kubernetes-parts';
import type { Config, Machine } from './machine';
import { identityIn } from './world-secrets';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import type { MachineDisk } from '../../../src/domain/storage/choose-install-disk';
import { aDisk } from '../../support/a-disk';
import { talosHas } from '../../../src/domain/versions/talos-capabilities';
import { WorkerLags } from '../../../src/domain/shared/worker-lags';

export const ACTIONS = [
  'ApplyConfig',
  'Bootstrap',
  'Recover',
  'Upgrade',
  'Reboot',
  'LeaveEtcd',
  'RemoveMember',
  'Reset',
  /** The machine stops, and keeps its disk. */
  'ShutDown',
  'Destroy',
] as const;
export type ActionKind = (typeof ACTIONS)[number];

/** An action on a machine. Invariants check the state before and after it. */
export interface Action {
  readonly kind: ActionKind;
  readonly machine: Machine;
  readonly by: Actor;
  /** The cluster whose secrets came with the call. */
  readonly identity?: string;
  readonly memberId?: string;
  readonly version?: string;
  /** etcd refused it to keep quorum. */
  wasRefused?: boolean;
  /** When the API server will be down because its pod is replaced. */
  apiRestart?: Period | undefined;
}

export interface Surroundings {
  readonly clock: Clock;
  readonly center: DataCenter;
  /** Randomness for everything outside the scenario. */
  readonly random: SeededRandom;
  readonly faultRates: FaultRates;
  readonly exemptions: Exemptions;
  /** The maintenance windows that bind the platform, by cluster name. */
  readonly windows: Map<string, { readonly opensAt: number; readonly closesAt: number }>;
  /** The disruption budgets that refuse every eviction, by cluster name. Only the platform's work is put off until later. */
  readonly budgets: Map<string, { readonly clusterId: string; bindsUpgrade: boolean }>;
  operatorPatch: WeightedPatch | undefined;
  /** The operator's patch in each platform config that a staged rollout gives to single clusters. */
  readonly configPatches: Map<string, WeightedPatch | undefined>;
  /** Adds a line to the run's log. */
  note(...words: readonly string[]): void;
  /** Reports an invariant violation. */
  break(sentence: string): void;
  /** When the backup that is being taken of a cluster began. */
  runningBackupOf(clusterId: string): Date | undefined;
  /** Performs the action and checks all invariants. */
  do<T>(action: Action, change: () => T): T;
}

/** The current fault rates. */
export interface FaultRates {
  slowCalls: boolean;
  lostAnswers: number;
  /** Probes that time out because the server lags. A long deadline saves most of them. */
  laggingProbes: number;
  /** Upgrades that come back with the old version. */
  rollbacks: number;
  /** Kubernetes components that take minutes to start. */
  lateParts: number;
  /** Reconciler transactions that roll back, or commit without a response. */
  conflicts: number;
}

const TIMEOUT_MS = 4_000;
const MINUTE = 60_000;
const REBOOT_MARK = /reboot-mark-\w+/;
const INSTALLER = /image: \S*installer\S*:v(\S+)/;

const unavailable = (message: string): DomainError =>
  new DomainError('unavailable', 'MACHINE_UNAVAILABLE', message);
const refused = (message: string): DomainError => new DomainError('refused', 'MACHINE_REFUSED', message);

export class FakeTalosApi extends TalosMachines {
  constructor(
    private readonly world: Surroundings,
    private readonly actor: Actor,
  ) {
    super();
  }

  async probe(target: TalosTarget): Promise<MachineFacts> {
    await this.travel();
    const { clock, random, faultRates } = this.world;
    const isLong = target.hasLongDeadline === true;
    const lagRate = faultRates.laggingProbes / (isLong ? 4 : 1);
    if (lagRate > 0 && random.chance(lagRate)) {
      await clock.sleep(TIMEOUT_MS);
      throw new WorkerLags();
    }
    const facts = this.readFacts(target);
    return {
      ...facts,
      // A machine that is down drops the packets.
      ...(facts.contact === 'unreachable' && { timedOut: true }),
      ...(isLong && { hadLongDeadline: true }),
    };
  }

  private readFacts({
    talosEndpoint,
    secrets,
    awaitsSlowApi,
    watchesContainers,
    watchesChain,
    konnectivity,
    watchesAgents,
  }: TalosTarget): MachineFacts {
    const { center, clock, random } = this.world;
    const machine = center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform !== true) {
      const isLate = clock.now < (machine?.slowUntil ?? 0) && awaitsSlowApi !== true && random.chance(0.8);
      const serves = machine?.isReachable === true && machine.memberId !== undefined && !isLate;
      const isReady = serves && machine.facts(secrets, center.etcdOf(machine)).kubernetesReady === true;
      return {
        contact: 'unreachable',
        ...(serves && { kubernetesAnswers: true }),
        ...(isReady && { kubernetesServes: true }),
      };
    }
    const etcd = center.etcdOf(machine);
    const seen = machine.facts(secrets, etcd);
    const facts = {
      ...seen,
      ...(seen.kubernetesReady === true && etcd && center.leasesOf(etcd).facts(clock.now)),
      ...(konnectivity === true && seen.kubernetesReady === true && { blockingWebhooks: [] }),
      ...(watchesAgents === true && seen.kubernetesReady === true && { agentsSettled: true as const }),
      ...(watchesChain === true && seen.etcd && secrets && { servingChain: readChain(machine, secrets) }),
    };
    return watchesContainers === true && facts.contact === 'configured'
      ? { ...facts, runningContainers: machine.kubernetes.runningContainers(clock.now) }
      : facts;
  }

  applyConfig(target: TalosTarget, text: string, mode: ConfigMode): Promise<ConfigVerdict> {
    const { secrets, role } = target;
    const { clock, random, faultRates } = this.world;
    return this.call(
      target,
      'ApplyConfig',
      { anonymous: mode === 'maintenance' },
      (machine, _etcd, action) => {
        const isNew = mode === 'maintenance';
        if (isNew && !machine.isInstalled && clock.now < this.world.center.installsFailUntil) {
          machine.failInstallation();
          return { outcome: 'applied', message: '' };
        }
        const needsReboot = !isNew && markOf(machine.config?.text) !== markOf(text);
        if (needsReboot && mode === 'live') {
          return { outcome: 'needs-reboot', message: 'this change needs a reboot' };
        }
        const hostname = /hostname: (\S+)/.exec(text)?.[1] ?? machine.ref;
        machine.config = {
          identity: secrets === undefined ? '' : identityIn(secrets),
          ...tokensIn(text),
          hostname,
          role,
          text,
          ...trustOf(target, machine),
        };
        if (role === 'worker') {
          machine.awaitsTrustd = true;
          this.world.center.askTrustd(machine);
        }
        // A reset keeps Talos on the disk, and the installer then does not run.
        if (isNew && !machine.isInstalled) {
          machine.isInstalled = true;
          machine.talosVersion = INSTALLER.exec(text)?.[1] ?? machine.talosVersion;
        }
        const cas = secrets === undefined ? '' : secrets.certs.k8s.crt + trustedBundle(secrets, 'k8s');
        const restart = machine.kubernetes.take(text, cas, clock.now, () =>
          random.chance(faultRates.lateParts) ? random.between(2 * MINUTE, 10 * MINUTE) : 10_000,
        );
        action.apiRestart = restart;
        if (isNew || needsReboot) {
          machine.reboot('asked');
        }
        return { outcome: 'applied', message: '' };
      },
    );
  }

  bootstrap(
    target: ConfiguredTarget,
    from?: 'recover',
  ): Promise<'started' | 'already-bootstrapped' | 'not-yet'> {
    const kind = from === 'recover' ? 'Recover' : 'Bootstrap';
    return this.call(target, kind, {}, (machine) => {
      if (machine.memberId !== undefined) {
        return 'already-bootstrapped';
      }
      if (machine.config === undefined || !machine.isControlPlane) {
        return 'not-yet';
      }
      if (from === 'recover' && machine.snapshot === undefined) {
        return 'not-yet';
      }
      this.world.center.found(machine, machine.config, from && machine.snapshot);
      return 'started';
    });
  }

  /** Older Talos checks all etcd members first, and refuses with exactly two. */
  async upgrade(
    target: ConfiguredTarget,
    { observed, target: version, managed, installer, beforeReboot }: TalosUpgrade,
  ): Promise<void> {
    refuseIllegalUpgrade({ observed, target: version, managed });
    const onlyWrites = talosHas('lifecycleService', observed);
    if (onlyWrites) {
      await runInstaller(this.world, target, version, installer);
      await beforeReboot?.();
    }
    return this.call(target, 'Upgrade', { version }, (machine, etcd) => {
      if (!onlyWrites && machine.isControlPlane && etcd !== undefined) {
        const { members, connected } = etcd;
        if (members.length === 2 || connected.length !== members.length) {
          throw refused('etcd is not healthy enough for an upgrade');
        }
      }
      if (!onlyWrites) {
        writeSlot(this.world, machine, version);
      }
      machine.reboot('asked');
    });
  }

  async rollBack(
    target: ConfiguredTarget,
    { bootId, records, beforeCall }: TalosRollbackCall,
  ): Promise<void> {
    await this.travel();
    const asked = this.world.center.byEndpoint(target.talosEndpoint);
    if (asked?.answersPlatform !== true) {
      throw unavailable('it does not answer');
    }
    refuseIllegalRollback(asked.facts(target.secrets, undefined), bootId, records);
    await beforeCall();
    return this.call(target, 'Reboot', {}, (machine) => {
      if (!machine.slots.flip()) {
        throw refused('previous UKI not found');
      }
      machine.reboot('asked');
    });
  }

  async restartKubelet({ talosEndpoint }: ConfiguredTarget): Promise<void> {
    await this.travel();
    const machine = this.world.center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform === true) {
      machine.kubernetes.restartKubelet(this.world.clock.now);
      machine.startKubelet();
    }
  }

  async restartContainer(
    { talosEndpoint }: ConfiguredTarget,
    { component, id }: PodContainer,
  ): Promise<void> {
    await this.travel();
    const { center, clock } = this.world;
    const machine = center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform !== true) {
      throw unavailable('it does not answer');
    }
    const name = STATIC_PODS.find((one) => COMPONENT_NAMES[one] === component);
    if (name !== undefined && machine.kubernetes.containerId(name, clock.now) === id) {
      machine.kubernetes.restartContainer(name, clock.now, 'asked');
    }
  }

  reboot(target: ConfiguredTarget): Promise<void> {
    return this.call(target, 'Reboot', {}, (machine) => machine.reboot('asked'));
  }

  shutDown(target: ConfiguredTarget): Promise<void> {
    return this.call(target, 'ShutDown', {}, (machine) => {
      machine.isOff = true;
    });
  }

  async forfeitLeadership(target: ConfiguredTarget): Promise<void> {
    const { center } = this.world;
    await this.travel();
    const machine = center.byEndpoint(target.talosEndpoint);
    const etcd = machine && center.etcdOf(machine);
    if (machine?.answersPlatform !== true || etcd === undefined) {
      throw unavailable('it does not answer');
    }
    if (etcd.leaderId === machine.memberId) {
      etcd.leaderId = etcd.connected.find((m) => m.id !== machine.memberId)?.id ?? etcd.leaderId;
    }
  }

  leaveEtcd(target: ConfiguredTarget): Promise<void> {
    return this.call(target, 'LeaveEtcd', {}, (machine, etcd, action) => {
      const { memberId } = machine;
      if (memberId === undefined || etcd === undefined || etcd.seenFrom(machine.id).leaderId === undefined) {
        throw unavailable('etcd does not serve');
      }
      if (etcd.remove(memberId) === 'refused') {
        action.wasRefused = true;
        throw refused('etcdserver: unhealthy cluster');
      }
      machine.memberId = undefined;
      machine.etcdEnded = 'left';
    });
  }

  removeMember(via: ConfiguredTarget, memberId: string): Promise<void> {
    return this.call(via, 'RemoveMember', { memberId }, (machine, etcd, action) => {
      if (etcd === undefined || etcd.seenFrom(machine.id).leaderId === undefined) {
        throw unavailable('etcd does not serve');
      }
      if (etcd.remove(memberId) === 'refused') {
        action.wasRefused = true;
        throw refused('etcdserver: unhealthy cluster');
      }
    });
  }

  /** Lost responses stand in for an unreachable registry. */
  async pullImages(): Promise<void> {
    await this.travel();
    if (this.world.random.chance(this.world.faultRates.lostAnswers)) {
      throw unavailable('the registry does not answer');
    }
  }

  async listDisks({ talosEndpoint }: ConfiguredTarget): Promise<readonly MachineDisk[]> {
    await this.travel();
    const hasDataDisk = this.world.center.byEndpoint(talosEndpoint)?.hasDataDisk ?? true;
    return [aDisk('vda'), ...(hasDataDisk ? [aDisk('vdb', { serial: 'quorate-data' })] : [])];
  }

  /** The call that follows this one bears the latency and the faults. */
  async readRunningImage(): Promise<RunningImage> {
    return { platform: 'metal', secureBoot: false, schematicId: '' };
  }

  async readConfig({ talosEndpoint }: ConfiguredTarget): Promise<string> {
    await this.travel();
    const machine = this.world.center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform !== true || machine.config === undefined) {
      throw unavailable('it does not answer');
    }
    return machine.config.text;
  }

  /** The simulation models none of the settings that are staged. */
  async stageConfig(target: ConfiguredTarget): Promise<void> {
    await this.readConfig(target);
  }

  async readLog(): Promise<string> {
    await this.travel();
    return '';
  }

  async bootstrapManifests({ talosEndpoint }: ConfiguredTarget): Promise<readonly KubernetesObject[]> {
    await this.travel();
    const machine = this.world.center.byEndpoint(talosEndpoint);
    if (machine?.answersPlatform !== true) {
      throw unavailable('it does not answer');
    }
    return [{ apiVersion: 'v1', kind: 'ConfigMap', name: machine.manifests, body: {} }];
  }

  reset(target: ConfiguredTarget): Promise<void> {
    return this.call(target, 'Reset', {}, (machine) => {
      machine.wipe();
      machine.reboot('asked');
    });
  }

  private async call<T>(
    { talosEndpoint, secrets }: TalosTarget,
    kind: ActionKind,
    { anonymous = false, ...detail }: { anonymous?: boolean; memberId?: string; version?: string },
    effect: (machine: Machine, etcd: Etcd | undefined, action: Action) => T,
  ): Promise<T> {
    const { center, random, faultRates, clock } = this.world;
    await this.travel();
    const machine = center.byEndpoint(talosEndpoint);
    const isKnown = anonymous ? machine?.config === undefined : machine?.knows(secrets) === true;
    if (machine?.answersPlatform !== true || !isKnown) {
      await clock.sleep(TIMEOUT_MS);
      throw unavailable('it does not answer');
    }
    const identity = secrets && identityIn(secrets);
    const action: Action = {
      kind,
      machine,
      by: this.actor,
      ...detail,
      ...(identity !== undefined && { identity }),
    };
    const result = this.world.do(action, () => effect(machine, center.etcdOf(machine), action));
    await this.travel();
    if (random.chance(faultRates.lostAnswers)) {
      throw unavailable('the answer was lost');
    }
    return result;
  }

  private travel(): Promise<void> {
    const { clock, random, faultRates } = this.world;
    return clock.sleep(faultRates.slowCalls ? random.between(10, 6_000) : 10);
  }
}

const markOf = (text = ''): string | undefined => REBOOT_MARK.exec(text)?.[0];

/** A running worker keeps its certificate, and the CAs that it trusts, until trustd answers. */
function trustOf({ secrets, role }: TalosTarget, { config }: Machine): Pick<Config, 'authority' | 'trusted'> {
  if (role === 'worker' && config !== undefined) {
    return { authority: config.authority, trusted: config.trusted };
  }
  return { authority: secrets?.certs.os.crt ?? '', trusted: secrets ? trustedBundle(secrets, 'os') : '' };
}

/** The machine section comes before the cluster section. */
function tokensIn(text: string): Pick<Config, 'discoveryId' | 'trustdToken' | 'bootstrapToken'> {
  const [trustdToken = '', bootstrapToken = ''] = [...text.matchAll(/^ +token: "?([\w.]+)/gm)].map(
    ([, one]) => one,
  );
  return { discoveryId: /^ +id: (identity\S+)/m.exec(text)?.[1] ?? '', trustdToken, bootstrapToken };
}

function readChain(machine: Machine, secrets: SecretsBundle): NonNullable<MachineFacts['servingChain']> {
  const { text = '', authority = '', trusted = '' } = machine.config ?? {};
  if (!text.includes('/cross.crt')) {
    return 'missing';
  }
  machine.hasShownChain = true;
  const issuers = text.includes('mountPath: /issued.pem') ? trusted : authority;
  return { names: ['127.0.0.1', 'kubernetes'], isNewest: issuers.includes(newestKubernetesCa(secrets).crt) };
}
