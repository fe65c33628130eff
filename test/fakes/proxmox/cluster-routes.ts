/** The cluster, its storage and its tasks. */
import {
  ApiError,
  badParameter,
  isMember,
  type FakeCluster,
  type FakeHost,
  type FakeTask,
  type FakeVm,
} from './cluster';
import { HANG_UP, reachHost, type Call, type Routes } from './route';

/** What the Image Factory serves. Talos has no usable release before 1.0. */
export const TALOS_IMAGE = /\/image\/([0-9a-f]{64})\/v([1-9][^/]*)\/(\w+)-amd64\.iso$/;

/** A running guest uses half of its memory. */
const usedBy = ({ isRunning, config }: FakeVm): number =>
  isRunning ? Number(config['memory'] ?? 512) * 2 ** 19 : 0;

/** An offline host sends no statistics. */
function vmResource(cluster: FakeCluster, vm: FakeVm): object {
  const { vmid, host, pool, config, isRunning, halt } = vm;
  const type = vm.isContainer === true ? 'lxc' : 'qemu';
  const statistics = {
    status: isRunning ? (halt ?? vm.listedStatus ?? 'running') : 'stopped',
    maxmem: Number(config['memory'] ?? 512) * 2 ** 20,
    mem: usedBy(vm),
    maxcpu: Number(config['cores'] ?? 1) * Number(config['sockets'] ?? 1),
  };
  return {
    id: `${type}/${vmid}`,
    type,
    vmid,
    node: host,
    ...(cluster.host(host).isOnline && config['lock'] !== 'create' ? statistics : { status: 'unknown' }),
    ...(pool !== undefined && cluster.may(`/pool/${pool}`, 'Pool.Audit') && { pool }),
  };
}

const hostResource = (
  cluster: FakeCluster,
  { name, isOnline, memoryBytes, ownMemoryBytes }: FakeHost,
): object => ({
  id: `node/${name}`,
  type: 'node',
  node: name,
  status: isOnline ? 'online' : 'offline',
  ...(isOnline &&
    cluster.may(`/nodes/${name}`, 'Sys.Audit') && {
      maxcpu: 16,
      maxmem: memoryBytes,
      mem: [...cluster.vms.values()]
        .filter(({ host }) => host === name)
        .reduce((sum, vm) => sum + usedBy(vm), ownMemoryBytes),
    }),
});

/** The cluster as the serving host sees it. */
function statusOf({ cluster, serving }: Call): object[] {
  const isCut = serving.corosync === 'cut';
  const hosts = cluster.hosts.map((host) => ({
    type: 'node',
    id: `node/${host.name}`,
    name: host.name,
    ip: host.ip,
    local: Number(host === serving),
    online: Number(host === serving || (!isCut && isMember(host))),
  }));
  const quorate = Number(serving.corosync === 'running' ? cluster.hasQuorum : !isCut);
  return serving.corosync === 'unstarted'
    ? hosts.filter(({ local }) => local === 1)
    : [{ type: 'cluster', id: 'cluster', name: 'fake', nodes: 3, quorate }, ...hosts];
}

function reachTask(call: Call): FakeTask {
  const { upid = '' } = call.given;
  const task = call.cluster.tasks.get(upid);
  if (reachHost(call).name !== upid.split(':')[1] || task === undefined) {
    throw badParameter('upid', 'this host has no such task');
  }
  return task;
}

function reachIsos(call: Call, ...anyOf: string[]): FakeHost {
  const { storage = '' } = call.given;
  call.cluster.require(`/storage/${storage}`, ...anyOf);
  if (call.cluster.storages.get(storage) !== 'iso') {
    throw new ApiError(500, `the storage ${storage} holds no ISOs`);
  }
  return reachHost(call);
}

const storageConfigsOf = (cluster: FakeCluster): { storage: string; content: string; type: string }[] =>
  [...cluster.storages]
    .filter(([storage]) => cluster.may(`/storage/${storage}`, 'Datastore.Audit', 'Datastore.AllocateSpace'))
    .map(([storage, content]) => ({
      storage,
      content,
      type: content === 'iso' ? 'dir' : 'lvmthin',
      ...cluster.storageSettings.get(storage),
    }));

const now = (): number => Math.floor(Date.now() / 1000);

const volumeOf = ({ given: { storage = '', filename = '' } }: Call): string => `${storage}:iso/${filename}`;

export const CLUSTER_ROUTES: Routes = {
  'GET /version': ({ cluster: { release } }) => ({ release, version: `${release}.1` }),
  'GET /access/roles': ({ cluster }) => [...cluster.roles].map((roleid) => ({ roleid })),
  'GET /access/permissions': ({ cluster, given: { path = '/' } }) => ({
    [path]: Object.fromEntries(cluster.privileges(path).map((privilege) => [privilege, 1])),
  }),
  'GET /pools': ({ cluster }) =>
    [...cluster.pools]
      .filter((pool) => cluster.may(`/pool/${pool}`, 'Pool.Audit'))
      .map((poolid) => ({ poolid })),
  'GET /cluster/status': (call) => {
    call.cluster.require('/', 'Sys.Audit');
    return statusOf(call);
  },
  'GET /cluster/config/nodes': ({ cluster }) => cluster.hosts.map(({ name }) => ({ name, node: name })),
  'GET /cluster/resources': ({ cluster, serving, given }) =>
    given['type'] === 'node'
      ? cluster.hosts.map((host) => hostResource(cluster, host))
      : [...cluster.viewOf(serving).values()]
          .filter(({ vmid }) => cluster.may(`/vms/${vmid}`, 'VM.Audit'))
          .map((vm) => vmResource(cluster, vm)),
  'GET /cluster/nextid': ({ cluster, serving, given: { vmid } }) => {
    if (cluster.viewOf(serving).has(Number(vmid))) {
      throw badParameter('vmid', 'this ID already exists');
    }
    return vmid === undefined ? cluster.nextId() : Number(vmid);
  },
  'GET /cluster/firewall/options': ({ cluster }) => {
    cluster.require('/', 'Sys.Audit');
    return cluster.firewallOptions;
  },
  'GET /cluster/sdn/vnets': ({ cluster }) => [...cluster.vnets].map(([vnet, { zone }]) => ({ vnet, zone })),
  'GET /cluster/sdn/zones': ({ cluster }) =>
    [...cluster.vnets.values()].map(({ zone, type, bridge }) => ({ zone, type, bridge })),
  'GET /cluster/sdn/vnets/{vnet}/subnets': ({ cluster, given: { vnet = '' } }) => [
    { vnet, gateway: cluster.vnets.get(vnet)?.gateway },
  ],
  // Only the running tasks, as with `source=active`.
  'GET /nodes/{node}/tasks': (call) => {
    const { name } = reachHost(call);
    return [...call.cluster.tasks]
      .filter(([upid, { exitStatus }]) => upid.split(':')[1] === name && exitStatus === undefined)
      .map(([upid]) => ({ upid, type: upid.split(':')[5], status: 'RUNNING' }))
      .filter(({ type }) => type === call.given['typefilter']);
  },
  'GET /nodes/{node}/tasks/{upid}/status': (call) => {
    const { upid = '' } = call.given;
    const [, node, , , , type, id, user] = upid.split(':');
    const exitstatus = reachTask(call).exitStatus;
    return {
      upid,
      node,
      type,
      id,
      user,
      status: exitstatus === undefined ? 'running' : 'stopped',
      exitstatus,
    };
  },
  'GET /nodes/{node}/tasks/{upid}/log': (call) => reachTask(call).log.map((t, n) => ({ n: n + 1, t })),
  'GET /storage': ({ cluster }) => storageConfigsOf(cluster),
  'GET /nodes/{node}/storage': (call) => {
    const { freeDiskBytes: avail, totalDiskBytes: total, inactiveStorages } = reachHost(call);
    return storageConfigsOf(call.cluster).map(({ storage, content, type }) => ({
      storage,
      content,
      ...(inactiveStorages.has(storage) ? { active: 0, avail: 0, total: 0 } : { active: 1, avail, total }),
      shared: Number(call.cluster.sharedStorages.has(storage)),
      type,
    }));
  },
  'GET /nodes/{node}/storage/{storage}/content': (call) =>
    [...reachIsos(call, 'Datastore.Audit', 'Datastore.AllocateSpace').isos].map(
      ([volid, { content, ctime }]) => ({
        volid,
        format: 'iso',
        ctime,
        size: content?.length ?? 2 ** 28,
      }),
    ),
  'DELETE /nodes/{node}/storage/{storage}/content/{volume}': (call) => {
    const { name, isos } = reachIsos(call, 'Datastore.Allocate');
    return call.cluster.startTask(name, 'imgdel', '', () => void isos.delete(call.given['volume'] ?? ''));
  },
  // The host that serves the API runs this task, and copies the file to the other one.
  'POST /nodes/{node}/storage/{storage}/upload': (call) => {
    const { isos, name, hasSlowSsh } = reachIsos(call, 'Datastore.AllocateTemplate');
    const serving = call.serving.name;
    if (hasSlowSsh && serving !== name) {
      throw new ApiError(HANG_UP, 'the API server drops the connection after five seconds');
    }
    const { upload: content = Buffer.alloc(0) } = call;
    return call.cluster.startTask(
      serving,
      'imgcopy',
      '',
      () => void isos.set(volumeOf(call), { content, ctime: now() }),
    );
  },
  'POST /nodes/{node}/storage/{storage}/download-url': (call) => {
    const { name, isos } = reachIsos(call, 'Datastore.AllocateTemplate');
    const { url = '' } = call.given;
    call.cluster.require(`/nodes/${name}`, 'Sys.AccessNetwork');
    return call.cluster.startTask(name, 'download', '', () => {
      if (isos.has(volumeOf(call)) || !TALOS_IMAGE.test(url)) {
        throw new Error(
          isos.has(volumeOf(call))
            ? 'the file is already there'
            : 'ERROR 404: Not Found.\ndownload failed: exit code 8',
        );
      }
      isos.set(volumeOf(call), { url, ctime: now() });
    });
  },
};
