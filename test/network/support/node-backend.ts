/** One boot of a real node: KubePrism, the kubelet with the config's static pods, and kube-proxy. */
import { existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { once } from 'node:events';
import { json } from 'node:stream/consumers';
import { parseAllDocuments } from 'yaml';
import { splitEndpoint } from '../../../src/platform/network/machine-dialer';
import { SupervisedProcess } from '../../../src/platform/supervised-process';
import type { NodeConfig } from '../../../src/simulator/config/node-config';
import { ApiClient } from '../../../src/simulator/control-plane/api-client';
import { keepsKubeletCertificate } from '../../../src/simulator/control-plane/kubelet-identity';
import { trustedCas } from '../../../src/simulator/control-plane/render-component';
import { nodeManifests } from '../../../src/simulator/kubernetes/bootstrap-manifests';
import { extensionFiles } from '../../../src/simulator/control-plane/serving-chain';
import type { KubeObject } from '../../../src/simulator/kubernetes/kube-object';
import { forwardPort } from '../../../src/simulator/link/forward-port';
import type { Manifests, RunningKubelet } from '../../../src/simulator/machine/backends/kube-backend';
import type { Machine } from '../../../src/simulator/machine/machine-environment';
import { pause } from '../../../src/simulator/machine/notifier';
import { RealBackend } from '../../../src/simulator/machine/backends/real-backend';
import { QUORATE, SUPPORT } from './hosts';
import {
  CONTROL_PLANE,
  CONTROLLER_FLAGS,
  hostAddress,
  KUBE_PRISM,
  kubeconfig,
  kubeletConfig,
  renderUnconfined,
  writeFile,
} from './node-files';

const PKI = '/var/lib/kubelet/pki';
const CLIENT_PEM = `${PKI}/kubelet-client-current.pem`;
const KUBECONFIG = `${PKI}/kubeconfig`;
const KUBE_PROXY_FLAGS = [
  '--proxy-mode=nftables',
  '--conntrack-max-per-core=0',
  '--conntrack-tcp-timeout-established=0',
  '--conntrack-tcp-timeout-close-wait=0',
];

interface HostSettings {
  readonly files?: readonly { path: string; content: string; permissions: number }[];
  readonly pods?: readonly object[];
}

export class NodeBackend extends RealBackend {
  readonly controllerFlags = CONTROLLER_FLAGS;
  private readonly services = new Map<string, SupervisedProcess>();
  private node: KubeObject | undefined;

  constructor(
    machine: Machine,
    private readonly logDir: string,
  ) {
    super(machine, renderUnconfined);
    this.run(machine.config as NodeConfig, machine.alive).catch((error: unknown) => {
      machine.log(`node: ${String(error)}`);
      return this.stopServices();
    });
  }

  /** The kubelet runs for the whole boot, because a hidden node needs it too. */
  override startKubelet(): RunningKubelet {
    return { update: async () => undefined, stop: async () => undefined, readNode: async () => this.node };
  }

  /** No flannel. kube-proxy runs outside a pod, with the kubelet's credentials. */
  override manifests({ cluster }: NodeConfig): Manifests {
    const proxy = {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRoleBinding',
      metadata: { name: 'test:system:node-proxier' },
      roleRef: { kind: 'ClusterRole', name: 'system:node-proxier' },
      subjects: [{ kind: 'Group', name: 'system:nodes' }],
    };
    const dns = parseAllDocuments(readFileSync(`${SUPPORT}/coredns.yaml`, 'utf8'));
    return {
      '00-kube-proxy': [proxy],
      ...nodeManifests(cluster.token ?? ''),
      '11-core-dns': dns.map((one) => one.toJS() as KubeObject),
    };
  }

  readPodFile(path: string): string | undefined {
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  private async run(atBoot: NodeConfig, alive: AbortSignal): Promise<void> {
    const { machine } = this;
    const { files = [] } = atBoot.machine as HostSettings;
    files.forEach(({ path, content, permissions }) => writeFile(path, content, permissions));
    rmSync('/etc/kubernetes/manifests', { recursive: true, force: true });
    mkdirSync('/etc/kubernetes/manifests', { recursive: true });
    writeLiveFiles(atBoot);
    writeFile('/etc/hosts', `127.0.0.1 localhost\n${QUORATE} ${atBoot.certSans.join(' ')}\n`);
    const local = `127.0.0.1:${machine.record.ports.kubernetes}`;
    await forwardPort(
      KUBE_PRISM,
      splitEndpoint(atBoot.role === 'worker' ? atBoot.endpoint.host : local),
      alive,
    );
    if (atBoot.role === 'controlplane') {
      await forwardPort({ host: hostAddress(), port: 6443 }, splitEndpoint(local), alive);
    }
    for (let config = atBoot; ;) {
      await pause(1_000, alive);
      const before = config;
      config = machine.config ?? config;
      if (config !== before) {
        writeLiveFiles(config);
      }
      if (trustedCas(config) !== trustedCas(before)) {
        await this.stopServices();
        refreshKubeletCredentials(config, machine.hostname);
      }
      this.ensure('kubelet', () => kubeletFlags(config));
      if (existsSync(CLIENT_PEM) && existsSync(KUBECONFIG)) {
        this.ensure('kube-proxy', () => [`--kubeconfig=${KUBECONFIG}`, ...KUBE_PROXY_FLAGS]);
        await this.syncNode(config, alive).catch(() => undefined);
      }
    }
  }

  private ensure(program: string, flags: () => string[]): void {
    if (this.services.get(program)?.running !== true) {
      const command = [program, `--hostname-override=${this.machine.hostname}`, ...flags()];
      this.services.set(
        program,
        new SupervisedProcess(command, openSync(`${this.logDir}/${program}.log`, 'a')),
      );
    }
  }

  private async stopServices(): Promise<void> {
    await Promise.all([...this.services.values()].map((service) => service.stop('kill')));
  }

  private async syncNode(config: NodeConfig, alive: AbortSignal): Promise<void> {
    const path = `/api/v1/nodes/${this.machine.hostname}`;
    const pem = readFileSync(CLIENT_PEM);
    const request = get({
      ...KUBE_PRISM,
      path,
      cert: pem,
      key: pem,
      ca: trustedCas(config),
      signal: AbortSignal.timeout(5_000),
    });
    const [response] = (await once(
      request.on('error', () => undefined),
      'response',
      { signal: alive },
    )) as [IncomingMessage];
    const node = (await json(response)) as KubeObject;
    this.node = node.kind === 'Node' ? node : this.node;
    if (
      config.role === 'controlplane' &&
      this.node !== undefined &&
      this.node.metadata.labels?.[CONTROL_PLANE] === undefined
    ) {
      const admin = await ApiClient.create(config, KUBE_PRISM.port);
      await admin
        .call('PATCH', path, { metadata: { labels: { [CONTROL_PLANE]: '' } } })
        .finally(() => admin.close());
    }
  }
}

/** Talos applies static pods and the files of an ExtensionServiceConfig without a reboot. */
function writeLiveFiles(config: NodeConfig): void {
  const name = 'quorate-serving-chain';
  const inputs = extensionFiles(config, name) ?? new Map<string, string>();
  inputs.forEach((content, path) => writeFile(`/system/overlays/extensions/${name}${path}`, content));
  if (!inputs.has('/issued.pem')) {
    rmSync(`/system/overlays/extensions/${name}/issued.pem`, { force: true });
  }
  const { pods = [] } = config.machine as HostSettings;
  pods.forEach((pod, index) => writeFile(`/etc/kubernetes/manifests/${index}.json`, pod));
}

/** As Talos does: a certificate stays while an accepted CA verifies it, and only the trusted CAs are updated. */
function refreshKubeletCredentials(config: NodeConfig, hostname: string): void {
  if (existsSync(CLIENT_PEM) && keepsKubeletCertificate(readFileSync(CLIENT_PEM, 'utf8'), config, hostname)) {
    writeFile(KUBECONFIG, kubeconfig(config, { 'client-certificate': CLIENT_PEM, 'client-key': CLIENT_PEM }));
  } else {
    rmSync(PKI, { recursive: true, force: true });
  }
}

function kubeletFlags(config: NodeConfig): string[] {
  const bootstrap = writeFile(
    '/etc/kubernetes/bootstrap',
    kubeconfig(config, { token: config.cluster.token }),
  );
  return [
    `--config=${writeFile('/etc/kubernetes/kubelet.json', kubeletConfig(config))}`,
    ...(config.skipNodeRegistration
      ? []
      : [`--bootstrap-kubeconfig=${bootstrap}`, `--kubeconfig=${KUBECONFIG}`]),
  ];
}
