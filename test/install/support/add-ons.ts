/** Stand-ins for the add-ons of a host cluster. Like the real ones, they act only on what the chart has created. */
import { appendFileSync } from 'node:fs';
import { connect, type TcpNetConnectOpts } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServer } from 'node:tls';
import { run, sh } from '../../network/support/hosts';
import type { HostCluster } from './host-cluster';
import { ADDRESSES, issueCertificate, tlsOptions, type TlsData } from './outside';

interface Resource<Spec> {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: Spec;
}

type Service = Resource<{ type: string; ports: { protocol: string; port: number; nodePort: number }[] }>;
type Certificate = Resource<{ secretName: string; dnsNames: string[] }>;
type Ingress = Resource<{
  tls: [{ secretName: string }];
  rules: [{ http: { paths: [{ backend: { service: { name: string; port: { name: string } } } }] } }];
}>;

interface EndpointSlice {
  readonly ports: { name: string; port: number }[] | null;
  readonly endpoints: { addresses: [string]; conditions: { ready?: boolean } }[] | null;
}

const CUSTOM_RESOURCES = [
  ['cert-manager.io', 'v1', 'Certificate'],
  ['kubevirt.io', 'v1', 'VirtualMachine'],
  ['kubevirt.io', 'v1', 'VirtualMachineInstance'],
  ['cdi.kubevirt.io', 'v1beta1', 'DataVolume'],
] as const;

const addressOf = ({ metadata }: Service): string =>
  metadata.name.endsWith('-machines') ? ADDRESSES.machines : ADDRESSES.wildcard;

export class AddOns {
  /** What the load balancer listens on, such as `TCP 8443`. */
  listeners: string[] = [];
  private forwarding = '';
  private backends: TcpNetConnectOpts[] = [];
  private readonly ingress = createServer((client) => {
    const [backend] = this.backends;
    if (backend === undefined) {
      client.destroy();
    } else {
      pipeline(client, connect(backend), client, () => client.destroy());
    }
  });

  constructor(private readonly cluster: HostCluster) {}

  async start(): Promise<void> {
    await sh('echo 1 > /proc/sys/net/ipv4/ip_forward');
    this.ingress.listen(443, ADDRESSES.ingress);
    for (const [group, name, kind] of CUSTOM_RESOURCES) {
      const plural = `${kind.toLowerCase()}s`;
      const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
      const versions = [{ name, served: true, storage: true, schema }];
      await this.cluster.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.${group}` },
        spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
      });
    }
    for (const step of [() => this.balance(), () => this.issue(), () => this.route()]) {
      void repeat(step);
    }
  }

  /** Forwards the ports of LoadBalancer Services to their node ports. */
  private async balance(): Promise<void> {
    const { cluster } = this;
    const services = (await cluster.items<Service>('/api/v1/services')).filter(
      ({ spec }) => spec.type === 'LoadBalancer',
    );
    const ports = services.flatMap((service) =>
      service.spec.ports.map((port) => ({ ...port, address: addressOf(service) })),
    );
    const rules = ports.map(
      ({ address, protocol, port, nodePort }) =>
        `ip daddr ${address} ${protocol.toLowerCase()} dport ${port} dnat to ${cluster.node.address}:${nodePort};`,
    );
    const table = `table ip balancer {
      chain in { type nat hook prerouting priority -100; ${rules.join(' ')} }
      chain own { type nat hook output priority -100; ${rules.join(' ')} }
      chain out { type nat hook postrouting priority 100; ct status dnat masquerade; }
    }`;
    if (table === this.forwarding) {
      return;
    }
    await run(['nft', '-f', '-'], `table ip balancer\nflush table ip balancer\n${table}\n`);
    // Rules apply only to new flows, and a tunnel's flow never ends. This fails if there is none.
    await sh('conntrack -D -p udp || true');
    for (const service of services) {
      const { metadata } = service;
      await cluster.call(
        'PATCH',
        `/api/v1/namespaces/${metadata.namespace}/services/${metadata.name}/status`,
        {
          status: { loadBalancer: { ingress: [{ ip: addressOf(service), ipMode: 'Proxy' }] } },
        },
      );
    }
    this.forwarding = table;
    this.listeners = ports.map(({ protocol, port }) => `${protocol} ${port}`);
  }

  /** cert-manager. */
  private async issue(): Promise<void> {
    const { cluster } = this;
    for (const { metadata, spec } of await cluster.items<Certificate>(
      '/apis/cert-manager.io/v1/certificates',
    )) {
      const secrets = `/api/v1/namespaces/${metadata.namespace}/secrets`;
      if ((await cluster.items(`${secrets}?fieldSelector=metadata.name=${spec.secretName}`)).length === 0) {
        const data = await issueCertificate(spec.dnsNames);
        await cluster.call('POST', secrets, {
          metadata: { name: spec.secretName },
          type: 'kubernetes.io/tls',
          data,
        });
      }
    }
  }

  /** An ingress controller for one Ingress, which connects to a ready pod of its backend. */
  private async route(): Promise<void> {
    const { cluster } = this;
    const [ingress] = await cluster.items<Ingress>('/apis/networking.k8s.io/v1/ingresses');
    if (ingress === undefined) {
      return;
    }
    const namespace = `namespaces/${ingress.metadata.namespace}`;
    const { service } = ingress.spec.rules[0].http.paths[0].backend;
    const slices = await cluster.items<EndpointSlice>(
      `/apis/discovery.k8s.io/v1/${namespace}/endpointslices?labelSelector=kubernetes.io/service-name=${service.name}`,
    );
    this.backends = slices.flatMap(({ ports, endpoints }) => {
      const port = ports?.find(({ name }) => name === service.port.name)?.port ?? 0;
      const ready = endpoints?.filter(({ conditions }) => conditions.ready) ?? [];
      return ready.map(({ addresses: [host] }) => ({ host, port }));
    });
    const { data } = await cluster.call<{ data: TlsData }>(
      'GET',
      `/api/v1/${namespace}/secrets/${ingress.spec.tls[0].secretName}`,
    );
    this.ingress.setSecureContext(tlsOptions(data));
  }
}

/** It ends with the suite. */
async function repeat(step: () => Promise<void>): Promise<never> {
  for (;;) {
    await step().catch((error: unknown) => appendFileSync('/run/tmp/add-ons.log', `${String(error)}\n`));
    await sleep(2_000);
  }
}
