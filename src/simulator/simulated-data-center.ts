/** A simulated data centre: machines that speak the Talos API, their etcd and a control API. */
import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { BinaryResolver } from './binaries/binary-resolver';
import { readBinarySettings, type BinarySettings } from './binaries/binary-settings';
import { MemoryBudget } from './control-plane/memory-budget';
import { PUBLIC_DISCOVERY, type NodeConfig } from './config/node-config';
import { FACTORY_PATH, startControlApi, type RunningControlApi } from './control-api/control-api';
import type {
  MachineView,
  PowerSwitch,
  PutMachineBody,
  RemovalTerms,
  SimulatorInfo,
} from './control-api/control-api-types';
import { PortChooser, type PortRange } from './choose-ports';
import { DiscoveryClients } from './discovery/discovery-clients';
import { EngineChooser, type EtcdChoice } from './etcd/choose-engine';
import type { EtcdEngine, RunningEtcdMember } from './etcd/etcd-engine';
import { EMPTY_SCHEMATIC, identifySchematic, ImageFactory } from './image-factory/image-factory';
import { LeaderElections } from './kubernetes/components/leader-election';
import type { Fault, ReleaseFault } from './machine/faults';
import { KeptDisks } from './machine/storage/kept-disks';
import { MachineFiles, type MachineRecord } from './machine/machine-record';
import { clusterTopic, type MachineEnvironment } from './machine/machine-environment';
import { stateOf, viewOf } from './control-api/machine-view';
import { Notifier } from './machine/notifier';
import { SimulatedMachine } from './machine/simulated-machine';
import { replaceKernelArgs, switchPower } from './machine/lifecycle/switch-power';
import { bootsLinked } from './link/link-settings';
import { UnsupportedMachineError } from './control-api/data-center';
import { PublishedPorts } from './published-ports';
import { SitePartition } from './site-partition';
import { GIB } from './units';

const REPEAT_WARNING_MS = 10 * 60_000;

export interface DataCenterOptions {
  readonly stateDir: string;
  readonly token: string;
  readonly host?: string;
  /** The control API port; 0 or absent picks a free one. */
  readonly port?: number;
  /** Ports that no machine gets. */
  readonly reservedPorts?: readonly PortRange[];
  /** The only discovery service that machines connect to. */
  readonly discoveryUrl?: string | undefined;
  readonly etcd?: EtcdChoice;
  readonly etcdBinary?: string;
  /** A site can be cut off from the others. It needs real etcd, whose peer traffic then passes through the simulator. */
  readonly partitions?: boolean;
  /** How long one stage of a boot takes; default 300. 0 for tests and benchmarks. */
  readonly latencyMs?: number;
  /** The static pod sync delay; defaults to five times `latencyMs`. */
  readonly podSyncMs?: number;
  /** The Kubernetes backend; simulated by default. */
  readonly kubernetes?: MachineEnvironment['kubernetes'];
  /** The simulator has a network namespace of its own, so one of its machines may join by SideroLink, or all if `shared`. */
  readonly link?: boolean | 'shared';
  readonly backendFor?: MachineEnvironment['backendFor'];
  /** By default, binaries are taken only from the user's cache. */
  readonly binaries?: BinarySettings;
  /** The memory limit for all real control planes together. Defaults to the host's available memory. */
  readonly memoryBytes?: number;
  /** Kills a real API server that outgrows its machine. Needs Linux. */
  readonly oomKills?: boolean;
  /** Messages for the user, as opposed to the log. */
  readonly notify?: (text: string) => void;
  readonly log?: (line: string) => void;
}

export class SimulatedDataCenter implements MachineEnvironment {
  readonly files: MachineFiles;
  readonly keptDisks: KeptDisks;
  readonly engine: EtcdEngine;
  readonly discovery: DiscoveryClients;
  readonly notifier = new Notifier();
  readonly imageFactory: ImageFactory;
  readonly partition: SitePartition | undefined;
  readonly published: PublishedPorts;
  readonly sharesLink: boolean;
  readonly latencyMs: number;
  podSyncMs: number;
  kubeletAuthCacheMs = 5 * 60_000;
  promotionDelayMs = 0;
  readonly kubernetes: MachineEnvironment['kubernetes'];
  readonly backendFor: MachineEnvironment['backendFor'];
  readonly binaries: BinaryResolver;
  readonly memory: MemoryBudget;
  readonly oomKills: boolean;
  readonly brokenReleases = new Map<string, ReleaseFault>();
  readonly elections = new LeaderElections();
  readonly ports: PortChooser;
  private readonly warnings = new Set<string>();
  private readonly machines = new Map<string, SimulatedMachine>();
  /** Avoids searching all machines on each call between peers. A reset changes a machine's node ID. */
  private readonly refsByNodeId = new Map<string, string>();
  /** Serializes PUT and DELETE calls for each ref. */
  private readonly turns = new Map<string, Promise<unknown>>();
  private controlApi: RunningControlApi | undefined;

  constructor(private readonly options: DataCenterOptions) {
    mkdirSync(options.stateDir, { recursive: true, mode: 0o700 });
    this.ports = new PortChooser(options.reservedPorts);
    this.files = new MachineFiles(path.join(options.stateDir, 'machines'));
    this.keptDisks = new KeptDisks(path.join(options.stateDir, 'kept-disks'));
    this.imageFactory = new ImageFactory(path.join(options.stateDir, 'schematics.json'));
    this.binaries = new BinaryResolver(
      options.binaries ?? readBinarySettings({ KUBERNETES_DOWNLOAD_URL: 'off', ETCD_DOWNLOAD_URL: 'off' }),
      options.notify,
    );
    this.partition = options.partitions === true ? new SitePartition() : undefined;
    // A machine that waits to join etcd tries again.
    this.partition?.on('change', () =>
      this.machines.forEach(({ config }) => config && this.notifier.notify(clusterTopic(config))),
    );
    this.engine = new EngineChooser(
      options.etcd ?? 'auto',
      options.stateDir,
      options.etcdBinary,
      () => this.binaries.etcd(),
      this.partition,
    );
    this.kubernetes = options.kubernetes ?? 'simulated';
    this.backendFor = options.backendFor;
    this.memory = new MemoryBudget(options.memoryBytes);
    this.oomKills = options.oomKills === true;
    this.published = new PublishedPorts(options.host);
    this.sharesLink = options.link === 'shared';
    this.latencyMs = options.latencyMs ?? 300;
    this.podSyncMs = options.podSyncMs ?? 5 * this.latencyMs;
    this.discovery = new DiscoveryClients(options.discoveryUrl ?? PUBLIC_DISCOVERY, (clusterId) =>
      this.notifier.notify(clusterId),
    );
  }

  /** Restarts saved machines before the control API starts. */
  async start(): Promise<void> {
    for (const record of this.files.loadAll()) {
      await this.adopt(record);
    }
    this.controlApi = await startControlApi(
      this,
      this.options.host ?? '127.0.0.1',
      this.options.port ?? 0,
      this.options.token,
    );
  }

  async stop(): Promise<void> {
    await this.controlApi?.close();
    const machines = [...this.machines.values()];
    for (const machine of machines) {
      machine.disposed = true;
      this.published.withdraw(machine.record.ref);
    }
    await Promise.all(machines.map((machine) => machine.dispose()));
    // Close after etcd has stopped, so that a cancelled download is not recorded as a cluster's backend choice.
    await this.binaries.close();
    await this.engine.close();
    this.ports.close();
    this.machines.clear();
  }

  get url(): string {
    return `http://${this.options.host ?? '127.0.0.1'}:${this.controlApi?.port ?? 0}`;
  }

  get discoveryEndpoint(): string {
    return this.discovery.endpoint;
  }

  info(): SimulatorInfo {
    const { discoveryEndpoint, engine, machines, url } = this;
    const imageFactory = `${url}${FACTORY_PATH}`;
    return { simulated: true, etcd: engine.kind, discoveryEndpoint, imageFactory, machines: machines.size };
  }

  list(site?: string): MachineView[] {
    return [...this.machines.values()]
      .filter((machine) => site === undefined || machine.record.site === site)
      .map((machine) => viewOf(machine, this.published.host));
  }

  find(ref: string): MachineView | undefined {
    const machine = this.machines.get(ref);
    return machine && viewOf(machine, this.published.host);
  }

  memberOf(ref: string): RunningEtcdMember {
    const member = this.machines.get(ref)?.etcd?.member;
    if (member === undefined) {
      throw new Error(`no etcd runs on ${ref}`);
    }
    return member;
  }

  put(ref: string, body: PutMachineBody): Promise<{ created: boolean; machine: MachineView }> {
    return this.inTurn(ref, async () => {
      const existing = this.machines.get(ref);
      if (existing !== undefined) {
        replaceKernelArgs(existing, body.kernelArgs);
        return { created: false, machine: viewOf(existing, this.published.host) };
      }
      const own = body.schematic === undefined ? undefined : identifySchematic(body.schematic);
      const record: MachineRecord = {
        ref,
        machineId: body.machineId ?? randomUUID(),
        requestId: body.requestId ?? '',
        site: body.site ?? 'default',
        host: body.host,
        cpus: body.cpus ?? 2,
        memoryBytes: body.memoryBytes ?? 4 * GIB,
        diskBytes: body.diskBytes ?? 20 * GIB,
        dataDiskBytes: body.dataDiskBytes,
        ...(body.kernelArgs && { kernelArgs: body.kernelArgs }),
        ...(body.disks && { disks: body.disks }),
        talosVersion: body.talosVersion.replace(/^v/, ''),
        schematicId: own?.id ?? body.schematicId ?? EMPTY_SCHEMATIC,
        schematic: own?.text,
        platform: body.platform,
        secureBoot: body.secureBoot,
        ...(body.diskImage === true && { installedVersion: body.talosVersion.replace(/^v/, '') }),
        network: body.network,
        ports: await this.ports.chooseForMachine(),
        createdAt: new Date().toISOString(),
        power: 'on',
        diskWiped: false,
      };
      const mayLink = (): boolean =>
        this.sharesLink || (this.options.link === true && !this.list().some(({ linked }) => linked));
      if (bootsLinked(record) && !mayLink()) {
        this.ports.release(record.ports);
        throw new UnsupportedMachineError(
          'each SideroLink machine needs its own simulator, in its own network namespace, with SIMULATOR_LINK=true',
        );
      }
      this.files.save(record);
      return { created: true, machine: viewOf(await this.adopt(record), this.published.host) };
    });
  }

  switchPower(ref: string, action: PowerSwitch): Promise<void> {
    return this.inTurn(ref, async () => {
      const machine = this.machines.get(ref);
      return machine && switchPower(machine, action);
    });
  }

  /** Returns false if `onlyIfStopped` forbids the removal. */
  remove(ref: string, { onlyIfStopped = false, keepDiskSeconds = 0 }: RemovalTerms = {}): Promise<boolean> {
    return this.inTurn(ref, async () => {
      const machine = this.machines.get(ref);
      if (machine === undefined) {
        return true;
      }
      if (onlyIfStopped && stateOf(machine) !== 'stopped') {
        return false;
      }
      machine.disposed = true;
      this.machines.delete(ref);
      this.published.withdraw(ref);
      await machine.dispose('kill');
      this.memory.release(ref);
      if (keepDiskSeconds > 0) {
        this.keptDisks.keep(this.files.dir(ref), keepDiskSeconds);
      }
      this.files.remove(ref);
      this.ports.release(machine.record.ports);
      return true;
    });
  }

  /** Injects a fault. Returns false if there is no such machine. */
  async setFault(ref: string | undefined, fault: Fault): Promise<boolean> {
    const machine = ref === undefined ? undefined : this.machines.get(ref);
    if (ref !== undefined && machine === undefined) {
      return false;
    }
    const concerned = machine === undefined ? [...this.machines.values()] : [machine];
    await Promise.all(concerned.map((one) => one.setFault(fault)));
    return true;
  }

  /** Adds to a machine's uptime. False if it does not exist. */
  age(ref: string, ms: number): boolean {
    this.machines.get(ref)?.kube?.age(ms);
    return this.machines.has(ref);
  }

  /** Finds peers by discovery, or else by the same cluster endpoint and Kubernetes CA. */
  controlPlanes(config: NodeConfig, self: SimulatedMachine): SimulatedMachine[] {
    const isPeer = (machine: SimulatedMachine): boolean => this.isControlPlaneFor(self, machine);
    if (config.discoveryEndpoint === undefined) {
      return [...this.machines.values()].filter(
        (machine) =>
          isPeer(machine) &&
          machine.config?.endpoint.href === config.endpoint.href &&
          machine.config.osCa.crt === config.osCa.crt,
      );
    }
    return this.peers(config, self)
      .filter(isPeer)
      .sort((a, b) => a.record.createdAt.localeCompare(b.record.createdAt, 'en'));
  }

  undiscoveredControlPlanes({ clusterId, cluster }: NodeConfig, self: SimulatedMachine): SimulatedMachine[] {
    return [...this.machines.values()].filter(
      (machine) =>
        machine.config?.clusterId !== clusterId &&
        machine.config?.cluster.ca?.crt === cluster.ca?.crt &&
        this.isControlPlaneFor(self, machine),
    );
  }

  private isControlPlaneFor(self: SimulatedMachine, machine: SimulatedMachine): boolean {
    return (
      machine !== self &&
      machine.isReachableByPeers &&
      machine.config?.role === 'controlplane' &&
      this.partition?.separates(self.record.site, machine.record.site) !== true
    );
  }

  peers(config: NodeConfig, self: SimulatedMachine): SimulatedMachine[] {
    return this.discovery
      .affiliates(config)
      .flatMap(({ nodeId }) => this.withNodeId(nodeId) ?? [])
      .filter((machine) => machine !== self);
  }

  private withNodeId(nodeId: string): SimulatedMachine | undefined {
    const known = this.machines.get(this.refsByNodeId.get(nodeId) ?? '');
    if (known?.record.nodeId === nodeId) {
      return known;
    }
    const found = [...this.machines.values()].find(({ record }) => record.nodeId === nodeId);
    if (found !== undefined) {
      this.refsByNodeId.set(nodeId, found.record.ref);
    }
    return found;
  }

  log(machine: string, text: string): void {
    this.options.log?.(`simulated machine ${machine}: ${text}`);
  }

  warn(text: string): void {
    if (!this.warnings.has(text)) {
      this.warnings.add(text);
      setTimeout(() => this.warnings.delete(text), REPEAT_WARNING_MS).unref();
      this.options.notify?.(`warning: ${text}`);
    }
  }

  private async adopt(record: MachineRecord): Promise<SimulatedMachine> {
    const machine = new SimulatedMachine(this, record);
    await this.ports.reserve(record.ports);
    this.machines.set(record.ref, machine);
    machine.powerOn();
    await this.published.publish(record);
    return machine;
  }

  private async inTurn<T>(ref: string, act: () => Promise<T>): Promise<T> {
    const before = this.turns.get(ref) ?? Promise.resolve();
    const turn = before.then(act, act);
    this.turns.set(ref, turn);
    try {
      return await turn;
    } finally {
      if (this.turns.get(ref) === turn) {
        this.turns.delete(ref);
      }
    }
  }
}
