/** The provider with the permissions and environment that the chart gives its agent. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import {
  KubeVirtProvider,
  type KubeVirtProviderOptions,
} from '../../../src/agent/providers/kubevirt/kubevirt-provider';
import { readMainOptions } from '../../../src/agent/read-main-options';
import type { Work, WorkRequest } from '../../../src/agent/sdk/infra-provider';
import { startDataCenter, TALOS_VERSION } from '../../support/simulated-cloud';
import { CHART, type HostCluster } from '../helm/host-cluster';
import { environmentOf, type Container } from '../helm/pod-process';
import { Controllers, NAMESPACE } from './controllers';

export const { signal } = new AbortController();

export function work(id: string = randomUUID(), changes: Partial<WorkRequest> = {}): Work {
  const request = {
    id,
    name: 'orders-cp',
    clusterId: 'orders',
    shape: { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 34 },
    talosVersion: TALOS_VERSION,
    schematicId: 'a'.repeat(64),
    attempt: 1,
    peerFailureDomains: [],
    ordinal: 0,
    ...changes,
  };
  return { request, signal, progress: async () => undefined };
}

export class ProviderFixture {
  controllers!: Controllers;
  command: string[] = [];
  env: Record<string, string | undefined> = {};

  constructor(readonly cluster: HostCluster) {}

  async install(): Promise<void> {
    const { cluster } = this;
    await cluster.namespace(NAMESPACE);
    const values = `--set=kubevirt.enabled=true,kubevirt.namespace=${NAMESPACE}`;
    await cluster.apply(
      (await cluster.helm('template', 'quorate', CHART, values, '-s', 'templates/kubevirt-agent.yaml'))
        .stdout,
    );
    const deployment = '/apis/apps/v1/namespaces/default/deployments/quorate-kubevirt';
    const [container] = (await cluster.get(deployment, 'spec.template.spec.containers')) as [Container];
    this.command = container.command;
    this.env = {
      ...environmentOf(container, { 'quorate-install': { HIDDEN_PROVIDER_JOIN_TOKEN: 'token' } }),
      KUBECONFIG: await cluster.kubeconfig(
        'system:serviceaccount:default:quorate-kubevirt',
        'system:serviceaccounts',
      ),
    };
  }

  async startKubeVirt(): Promise<void> {
    const { cluster } = this;
    await cluster.define('kubevirt.io/v1', 'VirtualMachine');
    await cluster.define('kubevirt.io/v1', 'VirtualMachineInstance');
    await cluster.define('cdi.kubevirt.io/v1beta1', 'DataVolume');
    this.controllers = new Controllers(
      cluster,
      await startDataCenter(path.join(cluster.files.dir, 'guests')),
    );
  }

  provider(changes: Partial<KubeVirtProviderOptions> = {}): KubeVirtProvider {
    const { provider, site, link } = readMainOptions(this.env);
    const kubeconfigFile = this.env['KUBECONFIG'];
    if (provider.kind !== 'kubevirt' || kubeconfigFile === undefined) {
      throw new Error('the KubeVirt agent is not installed');
    }
    return new KubeVirtProvider({ ...provider, site, link, kubeconfigFile, pollMs: 100, ...changes });
  }
}
