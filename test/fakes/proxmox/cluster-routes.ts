/** The cluster, its hosts, their storage and their tasks. */
import { ApiError, badParameter, type FakeCluster, type FakeHost, type FakeVm } from './cluster';
import { reachHost, type Call, type Routes } from './route';

/** What the Image Factory serves. Talos has no usable release before 1.0. */
export const TALOS_IMAGE = /\/image\/([0-9a-f]{64})\/v([1-9][^/]*)\/(\w+)-amd64\.iso$/;

/** An offline host sends no statistics. */
function vmResource(cluster: FakeCluster, { vmid, host, pool, config, isRunning }: FakeVm): object {
  const statistics = {
    status: isRunning ? 'running' : 'stopped',
    maxmem: Number(config['memory'] ?? 512) * 2 ** 20,
  };
  return {
    id: `qemu/${vmid}`,
    type: 'qemu',
    vmid,
    node: host,
    ...(cluster.host(host).isOnline && config['lock'] !== 'create' ? statistics : { status: 'unknown' }),
    ...(pool !== undefined && cluster.may(`/pool/${pool}`, 'Pool.Audit') && { pool }),
  };
}

const hostResource = (cluster: FakeCluster, { name, isOnline, memoryBytes }: FakeHost): object => ({
  id: `node/${name}`,
  type: 'node',
  node: name,
  status: isOnline ? 'online' : 'offline',
  ...(isOnline && cluster.may(`/nodes/${name}`, 'Sys.Audit') && { maxcpu: 16, maxmem: memoryBytes }),
});

function auditHost(call: Call): FakeHost {
  call.cluster.require(`/nodes/${call.given['node'] ?? ''}`, 'Sys.Audit');
  return reachHost(call);
}

function reachIsos(call: Call, ...anyOf: string[]): FakeHost {
  const { storage = '' } = call.given;
  call.cluster.require(`/storage/${storage}`, ...anyOf);
  if (call.cluster.storages.get(storage) !== 'iso') {
    throw new ApiError(500, `the storage ${storage} holds no ISOs`);
  }
  return reachHost(call);
}

const volumeOf = ({ given: { storage = '', filename = '' } }: Call): string => `${storage}:iso/${filename}`;

export const CLUSTER_ROUTES: Routes = {
  'GET /version': () => ({ release: '9.1', version: '9.1.1', repoid: '0123456789abcdef' }),
  'GET /access/permissions': ({ cluster, given: { path = '/' } }) => ({
    [path]: Object.fromEntries(cluster.privileges(path).map((privilege) => [privilege, 1])),
  }),
  'GET /pools': ({ cluster }) =>
    [...cluster.pools]
      .filter((pool) => cluster.may(`/pool/${pool}`, 'Pool.Audit'))
      .map((poolid) => ({ poolid })),
  'GET /cluster/status': ({ cluster }) => {
    cluster.require('/', 'Sys.Audit');
    return [
      { type: 'cluster', id: 'cluster', name: 'fake', nodes: 3, quorate: Number(cluster.hasQuorum) },
      ...cluster.hosts.map(({ name, ip, isOnline }) => ({
        type: 'node',
        id: `node/${name}`,
        name,
        ip,
        online: Number(isOnline),
      })),
    ];
  },
  'GET /cluster/resources': ({ cluster, given }) =>
    given['type'] === 'node'
      ? cluster.hosts.map((host) => hostResource(cluster, host))
      : [...cluster.vms.values()]
          .filter(({ vmid }) => cluster.may(`/vms/${vmid}`, 'VM.Audit'))
          .map((vm) => vmResource(cluster, vm)),
  'GET /cluster/nextid': ({ cluster, given: { vmid } }) => {
    if (cluster.vms.has(Number(vmid))) {
      throw badParameter('vmid', 'this ID already exists');
    }
    return vmid === undefined ? cluster.nextId() : Number(vmid);
  },
  'GET /cluster/firewall/options': ({ cluster }) => {
    cluster.require('/', 'Sys.Audit');
    return cluster.firewallOptions;
  },
  'GET /nodes/{node}/firewall/options': (call) => {
    auditHost(call);
    return {};
  },
  'GET /nodes/{node}/services/{service}/state': (call) => {
    const { service } = call.given;
    const [state, active] = auditHost(call).isFirewallRunning ? ['running', 'active'] : ['dead', 'inactive'];
    return { service, name: service, desc: service, state, 'active-state': active, 'unit-state': 'enabled' };
  },
  'GET /nodes/{node}/network': (call) => {
    const { bridges, ip } = reachHost(call);
    // Each further bridge has an address in another network.
    return bridges
      .map((iface, n) => ({
        iface,
        type: 'bridge',
        address: n === 0 ? ip : ip.replace('198.51.100', '203.0.113'),
      }))
      .filter(({ iface }) => call.cluster.may(`/sdn/zones/localnetwork/${iface}`, 'SDN.Audit', 'SDN.Use'));
  },
  'GET /nodes/{node}/tasks/{upid}/status': (call) => {
    const { upid = '' } = call.given;
    const [, node, pid = '', , , type, id, user] = upid.split(':');
    if (reachHost(call).name !== node || !call.cluster.tasks.has(upid)) {
      throw badParameter('upid', 'this host has no such task');
    }
    const exitstatus = call.cluster.tasks.get(upid);
    const status = exitstatus === undefined ? 'running' : 'stopped';
    return {
      upid,
      node,
      pid: parseInt(pid, 16),
      pstart: 1,
      starttime: 1,
      type,
      id,
      user,
      status,
      exitstatus,
    };
  },
  'GET /nodes/{node}/storage': (call) => {
    const { freeDiskBytes: avail } = reachHost(call);
    return [...call.cluster.storages]
      .filter(([storage]) =>
        call.cluster.may(`/storage/${storage}`, 'Datastore.Audit', 'Datastore.AllocateSpace'),
      )
      .map(([storage, content]) => ({
        storage,
        content,
        avail,
        active: 1,
        type: content === 'iso' ? 'dir' : 'lvmthin',
      }));
  },
  'GET /nodes/{node}/storage/{storage}/content': (call) =>
    [...reachIsos(call, 'Datastore.Audit', 'Datastore.AllocateSpace').isos].map(([volid, { content }]) => ({
      volid,
      format: 'iso',
      size: content?.length ?? 2 ** 28,
    })),
  'DELETE /nodes/{node}/storage/{storage}/content/{volume}': (call) => {
    const { name, isos } = reachIsos(call, 'Datastore.Allocate');
    return call.cluster.startTask(name, 'imgdel', '', () => void isos.delete(call.given['volume'] ?? ''));
  },
  // The host that serves the API runs this task, and copies the file to the other one.
  'POST /nodes/{node}/storage/{storage}/upload': (call) => {
    const { isos } = reachIsos(call, 'Datastore.AllocateTemplate');
    const serving = call.cluster.hosts.find(({ isOnline }) => isOnline)?.name ?? '';
    const { upload: content = Buffer.alloc(0) } = call;
    return call.cluster.startTask(serving, 'imgcopy', '', () => void isos.set(volumeOf(call), { content }));
  },
  'POST /nodes/{node}/storage/{storage}/download-url': (call) => {
    const { name, isos } = reachIsos(call, 'Datastore.AllocateTemplate');
    const { url = '' } = call.given;
    call.cluster.require(`/nodes/${name}`, 'Sys.AccessNetwork');
    return call.cluster.startTask(name, 'download', '', () => {
      if (isos.has(volumeOf(call)) || !TALOS_IMAGE.test(url)) {
        throw new Error(isos.has(volumeOf(call)) ? 'the file is already there' : 'the server answered 404');
      }
      isos.set(volumeOf(call), { url });
    });
  },
};
