/** Creates a control plane as a user of `talosctl` does, on machines that the agent supplies without Quorate. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { LocalProviderService } from '../../../src/agent/check/local-provider-service';
import { BUILT_IN_TIERS } from '../../../src/domain/sizes/size-tiers';
import { Action, type Machine } from '../../../src/generated/proto/quorate/provider/v1/provider';
import type { Size } from '../template';
import type { TestCluster } from '../test-cluster';
import type { AgentProcesses } from './agent-processes';
import { RETRY_MS, type NewControlPlane } from './milestones';

const TALOSCTL_MS = 60_000;
const OUTCOME_POLL_MS = 100;
/** The disk that Quorate prefers. The default of `talosctl` is /dev/sda. */
const INSTALL_DISK = '/dev/vda';

/** The setting with which Quorate's machines see a new static pod sooner. */
const FAST_KUBELET = { httpCheckFrequency: '2s' };

/** Since Talos 1.14, a generated config has a document for the kubelet, and then refuses the old field. */
const fastKubeletPatch = (config: string): object =>
  /^kind: KubeletConfig$/m.test(config)
    ? { apiVersion: 'v1alpha1', kind: 'KubeletConfig', config: FAST_KUBELET }
    : { machine: { kubelet: { extraConfig: FAST_KUBELET } } };

async function talosctl(cwd: string, ...args: string[]): Promise<void> {
  const env = { ...process.env, TALOSCONFIG: join(cwd, 'talosconfig') };
  await promisify(execFile)('talosctl', args, { cwd, env, timeout: TALOSCTL_MS });
}

const talosEndpointOf = ({ talosEndpoint, addresses }: Machine): string =>
  talosEndpoint || `${addresses[0]}:50000`;
const kubernetesEndpointOf = ({ kubernetesEndpoint, addresses }: Machine): string =>
  kubernetesEndpoint || `${addresses[0]}:6443`;

export class ByHand {
  private requests: readonly string[] = [];

  private constructor(
    private readonly cluster: TestCluster,
    private readonly service: LocalProviderService,
  ) {}

  /** Starts a copy of the agent, and connects it to the provider server of the conformance check. */
  static async start(cluster: TestCluster, agents: AgentProcesses): Promise<ByHand> {
    const { dir } = cluster.installation;
    await talosctl(dir, 'version', '--client').catch((cause: unknown) => {
      throw new Error('--baseline needs talosctl on the PATH, in the version of the machines.', { cause });
    });
    const service = await LocalProviderService.create();
    await service.arrive();
    const caFile = join(dir, 'by-hand-ca.pem');
    writeFileSync(caFile, service.caPem);
    agents.start('by-hand', { endpoint: service.endpoint, caFile, joinToken: service.joinToken });
    await cluster.eventually('the agent of the site by-hand to connect', async () =>
      assert.ok(service.polls > 0, 'It has not asked for work.'),
    );
    return new ByHand(cluster, service);
  }

  get hasMachines(): boolean {
    return this.requests.length > 0;
  }

  async create(size: Size, kubelet: 'default' | 'fast'): Promise<NewControlPlane> {
    const { installation, options } = this.cluster;
    const machines = await this.provision(size);
    const [first] = machines;
    assert.ok(first);
    const cwd = mkdtempSync(join(installation.dir, 'by-hand-'));
    const retry = (...args: string[]): Promise<void> =>
      this.cluster.eventually(
        `talosctl ${args[0]}`,
        () => talosctl(cwd, ...args).catch(unlessBootstrapped),
        RETRY_MS,
      );
    await talosctl(
      cwd,
      'gen',
      'config',
      'by-hand',
      `https://${kubernetesEndpointOf(first)}`,
      `--kubernetes-version=${options.kubernetesVersion}`,
      `--install-disk=${options.installDisk ?? INSTALL_DISK}`,
      ...options.patchFiles.map((file) => `--config-patch=@${file}`),
    );
    const patch = fastKubeletPatch(readFileSync(join(cwd, 'controlplane.yaml'), 'utf8'));
    await Promise.all(
      machines.map((machine) =>
        retry(
          'apply-config',
          '--insecure',
          `--nodes=${talosEndpointOf(machine)}`,
          '--file=controlplane.yaml',
          ...(kubelet === 'fast' ? [`--config-patch=${JSON.stringify(patch)}`] : []),
        ),
      ),
    );
    const target = [`--endpoints=${talosEndpointOf(first)}`, `--nodes=${first.addresses[0]}`];
    await retry('bootstrap', ...target);
    await retry('kubeconfig', 'kubeconfig', '--force', '--merge=false', ...target);
    return {
      kubeconfig: readFileSync(join(cwd, 'kubeconfig'), 'utf8'),
      listEndpoints: () => Promise.resolve(machines.map(kubernetesEndpointOf)),
    };
  }

  async destroy(): Promise<void> {
    this.requests.forEach((id) => this.service.ask(id, Action.ACTION_DEPROVISION));
    await Promise.all(this.requests.map((id) => this.waitFor(id, 'deprovisioned')));
    this.requests = [];
  }

  /** Asks for the machines that Quorate requests for this size. */
  private async provision(size: Size): Promise<Machine[]> {
    const tier = BUILT_IN_TIERS.find(({ name }) => name === size);
    assert.ok(tier);
    const { cpus, memoryBytes, diskBytes } = tier.shape;
    const shape = { cpus, memoryBytes: BigInt(memoryBytes), diskBytes: BigInt(diskBytes) };
    const { talosVersion } = this.cluster.options;
    const clusterId = randomUUID();
    const known = this.service.provisioned.length;
    this.requests = Array.from({ length: tier.machines }, () => randomUUID());
    this.requests.forEach((id, ordinal) => {
      const request = {
        name: `by-hand-${id.slice(0, 8)}`,
        shape,
        talosVersion,
        ordinal,
        clusterId,
        controlPlane: true,
      };
      this.service.ask(id, Action.ACTION_PROVISION, request);
    });
    await Promise.all(this.requests.map((id) => this.waitFor(id, 'provisioned')));
    return this.service.provisioned.slice(known);
  }

  /** The baseline does not retry a failed request, because the retry would distort its time. */
  private async waitFor(id: string, wanted: 'provisioned' | 'deprovisioned'): Promise<void> {
    const outcome = await this.cluster.eventually(
      `a machine to be ${wanted}`,
      async () => this.service.outcomeOf(id) ?? assert.fail('The agent has reported no result.'),
      OUTCOME_POLL_MS,
    );
    const failure = this.service.failures.findLast(({ requestId }) => requestId === id);
    assert.equal(outcome, wanted, `The agent failed: ${failure?.message}`);
  }
}

/** A bootstrap whose answer was lost has succeeded. */
function unlessBootstrapped(error: unknown): void {
  if (!String(error).includes('AlreadyExists')) {
    throw error;
  }
}
