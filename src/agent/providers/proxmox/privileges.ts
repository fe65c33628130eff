/** The privileges that the API token needs, as one role for each path. */
import type { ProxmoxOptions } from './proxmox-options';

export interface Grant {
  readonly role: string;
  readonly path: string;
  readonly privileges: readonly string[];
  /** The paths below must inherit them. */
  readonly isInherited?: boolean;
}

const CONFIG = ['CDROM', 'CPU', 'Cloudinit', 'Disk', 'HWType', 'Memory', 'Network', 'Options'];

/** A role on a path replaces the roles above it, so some privileges are repeated. */
export function requiredGrants(options: ProxmoxOptions): Grant[] {
  const { pool, storage, workerStorage, isoStorage, sdnZone, bridge } = options;
  const vms = ['VM.Allocate', 'VM.Audit', 'VM.PowerMgmt', ...CONFIG.map((part) => `VM.Config.${part}`)];
  const isos = ['Datastore.Allocate', 'Datastore.AllocateTemplate', 'Datastore.Audit'];
  return [
    { role: 'QuorateCluster', path: '/', privileges: ['Sys.Audit', 'SDN.Audit'], isInherited: true },
    {
      role: 'QuorateHosts',
      path: '/nodes',
      privileges: ['Sys.Audit', 'Sys.AccessNetwork'],
      isInherited: true,
    },
    { role: 'QuorateAudit', path: '/vms', privileges: ['VM.Audit'], isInherited: true },
    { role: 'QuoratePool', path: `/pool/${pool}`, privileges: ['Pool.Audit', ...vms] },
    ...[...new Set([storage, workerStorage])].map((name) => ({
      role: 'QuorateDisks',
      path: `/storage/${name}`,
      privileges: ['Datastore.AllocateSpace'],
    })),
    { role: 'QuorateIsos', path: `/storage/${isoStorage}`, privileges: isos },
    { role: 'QuorateNetwork', path: `/sdn/zones/${sdnZone}/${bridge}`, privileges: ['SDN.Use'] },
  ];
}
