/** The empty Kubernetes cluster that Quorate is installed into: one node with a real kubelet. */
import type { MachineView } from '../../../src/simulator/control-api/control-api-types';
import { forwardPort } from '../../../src/simulator/link/forward-port';
import { issueClientCertificate } from '../../../src/simulator/pki/kubernetes-certificates';
import { callSimulator } from '../../network/support/cloud';
import { eventually } from '../../network/support/eventually';
import { daemon, Host, QUORATE, run, sh } from '../../network/support/hosts';
import { CONTROL_PLANE, writeFile } from '../../network/support/node-files';
import { patched } from '../../support/simulated-control-plane';
import { newSecrets, renderConfig, TALOS_VERSION, TalosCaller } from '../../support/simulated-cloud';

export const KUBECONFIG = '/run/tmp/host.kubeconfig';
const ARCHIVE = '/run/sandbox/quorate.tar';
const PROXY_PORT = 8001;

const portOf = (endpoint: string): number => Number(endpoint.split(':')[1]);

export class HostCluster {
  readonly node = new Host('host-cluster', 2);

  /** @param archive an image named `localhost/quorate:latest`, which the node gets under each of the `tags`. */
  async start(archive: string, tags: readonly string[]): Promise<void> {
    const { node } = this;
    await sh(`touch ${ARCHIVE}; mount --bind -o ro ${archive} ${ARCHIVE}`);
    // The default would copy the whole image for each layer and container.
    await node.start('CONTAINERD_SNAPSHOTTER=overlayfs');
    await node.admitSuite();
    await node.sh(`echo nameserver ${QUORATE} > /etc/resolv.conf`);
    const ctr = 'ctr -n k8s.io images';
    await Promise.all([
      this.bootstrap(),
      node.sh(`${ctr} import ${ARCHIVE}; ${ctr} tag localhost/quorate:latest ${tags.join(' ')}`),
    ]);
    await eventually(() => this.kubectl(`taint node ${node.name} ${CONTROL_PLANE}-`));
    await eventually(() => this.kubectl('rollout status -n kube-system deployment/coredns'));
  }

  kubectl(args: string, input?: string): Promise<string> {
    const flags = [`--kubeconfig=${KUBECONFIG}`, '--cache-dir=/run/tmp/kubectl'];
    return run(['kubectl', ...flags, ...args.split(' ')], input);
  }

  /** A request to the API server, which costs less than starting kubectl. */
  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(`http://127.0.0.1:${PROXY_PORT}${path}`, {
      method,
      headers: { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' },
      ...(body && { body: JSON.stringify(body) }),
    });
    return response.ok ? ((await response.json()) as T) : Promise.reject(new Error(await response.text()));
  }

  async items<T>(path: string): Promise<T[]> {
    return (await this.call<{ items: T[] }>('GET', path)).items;
  }

  private async bootstrap(): Promise<void> {
    const { node } = this;
    const [, body] = await callSimulator(
      node,
      'PUT',
      '/machines/node',
      `{"talosVersion":"${TALOS_VERSION}"}`,
    );
    const machine = JSON.parse(body) as MachineView;
    // The Talos API listens only on the host's loopback address.
    const port = portOf(machine.talosEndpoint);
    await node.sh(`echo 1 > /proc/sys/net/ipv4/conf/eth0/route_localnet
      nft 'table ip talos { chain in { type nat hook prerouting priority dstnat; tcp dport ${port} dnat to 127.0.0.1; }; }'`);
    await forwardPort({ host: '127.0.0.1', port }, { host: node.address, port });
    const secrets = await newSecrets();
    const config = renderConfig(secrets, node.name, {
      kubernetesVersion: (await run(['kubelet', '--version'])).split(' v')[1] ?? '',
      certSANs: ['127.0.0.1', node.address],
      ...patched({ cluster: { apiServer: { extraArgs: { 'bind-address': '0.0.0.0' } } } }),
    });
    const maintenance = TalosCaller.insecure(machine);
    const talos = await TalosCaller.secure(machine, secrets);
    await eventually(() => maintenance.apply(config));
    await eventually(() => talos.bootstrap());
    [maintenance, talos].forEach((caller) => caller.close());
    await this.logIn(`https://${node.address}:${portOf(machine.kubernetesEndpoint)}`, secrets.certs.k8s);
    await this.forwardDns();
  }

  private async logIn(server: string, { crt, key }: { crt: string; key: string }): Promise<void> {
    const name = 'admin';
    const pair = await issueClientCertificate({ certPem: crt, keyPem: key }, name, 'system:masters');
    const user = { 'client-certificate-data': btoa(pair.certPem), 'client-key-data': btoa(pair.keyPem) };
    const kubeconfig = {
      clusters: [{ name, cluster: { server, 'certificate-authority-data': btoa(crt) } }],
      users: [{ name, user }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      'current-context': name,
    };
    writeFile(KUBECONFIG, kubeconfig, 0o600);
    daemon(['kubectl', `--kubeconfig=${KUBECONFIG}`, 'proxy', `--port=${PROXY_PORT}`], '/run/tmp/proxy.log');
  }

  /** The CoreDNS of the network tests knows only the cluster's own names. */
  private async forwardDns(): Promise<void> {
    const Corefile = `.:53 {\n errors\n ready\n kubernetes cluster.local\n forward . ${QUORATE}\n}\n`;
    await eventually(() =>
      this.call('PATCH', '/api/v1/namespaces/kube-system/configmaps/coredns', { data: { Corefile } }),
    );
    await eventually(() => this.kubectl('rollout restart -n kube-system deployment/coredns'));
  }
}
