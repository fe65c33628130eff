/**
 * With `saferemove`, Proxmox zeroes a freed volume in a task of its own, which can outlast the VM's destruction by hours.
 * That task inherits the lock on the VM's ID, and it keeps a later volume with the same name from being freed.
 */
import type { Host } from './cluster-view';
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';

/** Proxmox lists 50 tasks unless it is asked for more. */
const MAX_TASKS = 1_000;

/** The IDs of the VMs whose volumes are being zeroed. */
export async function readZeroingIds(api: ProxmoxApi, hosts: readonly Host[]): Promise<Set<number>> {
  const online = hosts.filter(({ isOnline }) => isOnline);
  const logs = await inBatches(online, ({ name }) => readDeletionLogs(api, name));
  return new Set(
    logs
      .flat()
      .flatMap((line) => /^zero-out data on image vm-(\d+)-/.exec(line)?.[1] ?? [])
      .map(Number),
  );
}

/** Only its log says which volume a task deletes. A host that cannot be read gets no machine. */
async function readDeletionLogs(api: ProxmoxApi, host: string): Promise<string[]> {
  try {
    const tasks = await api.get<{ upid: string; status?: string }[]>(`/nodes/${host}/tasks`, {
      source: 'active',
      typefilter: 'imgdel',
      limit: MAX_TASKS,
    });
    const running = tasks.filter(({ status }) => status === 'RUNNING');
    return (await inBatches(running, ({ upid }) => api.readLog(upid))).flat();
  } catch (error) {
    if (error instanceof ProxmoxError) {
      return [];
    }
    throw error;
  }
}
