import type { Machine } from '../machine-environment';

export function announceNode({ config, record, hostname, talosVersion, world }: Machine): void {
  if (config === undefined || record.nodeId === undefined) {
    return;
  }
  world.discovery.announce(record.ref, config, {
    nodeId: record.nodeId,
    addresses: ['127.0.0.1'],
    hostname,
    nodename: config.skipNodeRegistration ? '' : hostname,
    machineType: config.role,
    operatingSystem: `Talos (v${talosVersion}) (simulated)`,
    ...(config.role === 'controlplane' ? { apiServerPort: record.ports.kubernetes } : {}),
  });
}
