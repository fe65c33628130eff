/** One host's services, network and devices. */
import { SERVICE_SET } from '../../../src/agent/providers/proxmox/isolation/firewall-rules';
import {
  HOST_MARKER,
  ICMP_MARKER,
  markerOf,
  serviceMarkerOf,
} from '../../../src/agent/providers/proxmox/isolation/guard';
import { identityOf } from '../../../src/agent/providers/proxmox/vm-config';
import { ApiError, badParameter, type FakeHost } from './cluster';
import { reachHost, type Call, type Routes } from './route';

const CPU_TYPES = ['host', 'kvm64', 'x86-64-v2', 'x86-64-v2-AES', 'x86-64-v3', 'x86-64-v4'];

function auditHost(call: Call, privilege = 'Sys.Audit'): FakeHost {
  call.cluster.require(`/nodes/${call.given['node'] ?? ''}`, privilege);
  return reachHost(call);
}

function servicesOf({ cluster }: Call, host: FakeHost): Partial<Record<string, boolean>> {
  return {
    corosync: host.corosync !== 'stopped' && host.corosync !== 'unstarted',
    'pve-firewall': host.isFirewallRunning,
    ...(!cluster.release.startsWith('8.') && { 'proxmox-firewall': host.isFirewallRunning }),
  };
}

function markersOf({ cluster }: Call, { name, guard }: FakeHost): string[] {
  const machines = [...cluster.vms.values()]
    .filter(({ host, config }) => host === name && config['net0'] !== undefined)
    .map(({ vmid, config, firewall }) => ({ vmid, firewall, config: { digest: '', ...config } }))
    .filter(({ config }) => identityOf(config) !== undefined);
  const ofServices = machines.flatMap(({ vmid, firewall }) => {
    const addresses = firewall.sets.get(SERVICE_SET);
    return addresses === undefined ? [] : serviceMarkerOf(vmid, addresses);
  });
  const markers = [HOST_MARKER, ...machines.map(markerOf)];
  return {
    running: [...markers, ...ofServices, ICMP_MARKER],
    'without-icmp': [...markers, ...ofServices],
    outdated: markers,
    stopped: [],
    absent: [],
  }[guard];
}

export const HOST_ROUTES: Routes = {
  'GET /nodes/{node}/version': ({ cluster: { release } }) => ({ release, version: `${release}.1` }),
  // Every user may read this.
  'GET /nodes/{node}/certificates/info': ({ cluster }) => [
    { filename: '/etc/pve/pve-root-ca.pem', fingerprint: cluster.caFingerprint },
  ],
  'GET /nodes/{node}/status': (call) => ({ cpuinfo: { flags: auditHost(call).cpuFlags } }),
  'GET /nodes/{node}/capabilities/qemu/cpu': () => CPU_TYPES.map((name) => ({ name, custom: 0 })),
  'GET /nodes/{node}/firewall/options': (call) => (auditHost(call).usesNftables ? { nftables: 1 } : {}),
  'GET /nodes/{node}/services/{service}/state': (call) => {
    const { service = '' } = call.given;
    const isRunning = servicesOf(call, auditHost(call))[service];
    if (isRunning === undefined) {
      throw badParameter('service', `value '${service}' does not have a value in the enumeration`);
    }
    return { service, name: service, state: isRunning ? 'running' : 'dead' };
  },
  'GET /nodes/{node}/network': (call) => {
    const { cluster, given } = call;
    const { bridges, ip } = reachHost(call);
    // Each further bridge has an address in another network.
    const local = bridges
      .map((iface, n) => ({
        iface,
        type: 'bridge',
        address: n === 0 ? ip : ip.replace('198.51.100', '203.0.113'),
        ...cluster.bridgeSettings.get(iface),
      }))
      .filter(({ iface }) => cluster.may(`/sdn/zones/localnetwork/${iface}`, 'SDN.Audit', 'SDN.Use'));
    const vnets = [...cluster.vnets.keys()].map((iface) => ({ iface, type: 'vnet', vlanaware: 0 }));
    return given['type'] === 'any_bridge' ? [...local, ...vnets] : local;
  },
  'GET /nodes/{node}/netstat': (call) =>
    markersOf(call, auditHost(call)).map((name) => {
      const [, vmid, number = ''] = /^tap(\d+)i(\d+)$/.exec(name) ?? [];
      return { vmid, dev: `net${number}`, in: '0', out: '0' };
    }),
  'GET /nodes/{node}/query-url-metadata': (call) => {
    const { host } = new URL(call.given['url'] ?? '');
    if (auditHost(call, 'Sys.AccessNetwork').blockedServers.has(host)) {
      throw new ApiError(500, `invalid server response: '500 Can't connect to ${host}:443'`);
    }
    return { mimetype: 'application/json' };
  },
};
