import { readBinarySettings } from './binaries/binary-settings';
import type { PortRange } from './choose-ports';
import { ETCD_CHOICES, type EtcdChoice } from './etcd/choose-engine';
import type { DataCenterOptions } from './simulated-data-center';
import type { Environment } from '../platform/supervised-process';

function port(env: Environment, name: string): number {
  const value = Number(env[name] ?? 0);
  if (!Number.isInteger(value) || value < 0 || value > 65_535) {
    throw new Error(`${name} is not a port`);
  }
  return value;
}

function reservedPorts({ SIMULATOR_RESERVED_PORTS: text }: Environment): PortRange[] {
  return (text ? text.split(',') : []).map((range) => {
    const [, first, last] = /^(\d+)-(\d+)$/.exec(range.trim()) ?? [];
    if (first === undefined) {
      throw new Error('SIMULATOR_RESERVED_PORTS must be port ranges, such as 20000-20007,20100-20199');
    }
    return { first: Number(first), last: Number(last) };
  });
}

function discoveryUrl(env: Environment): string | undefined {
  const local = port(env, 'SIMULATOR_DISCOVERY_PORT');
  const url = env['SIMULATOR_DISCOVERY_URL'] || (local === 0 ? undefined : `http://127.0.0.1:${local}/`);
  if (url !== undefined && !(/^https?:/.test(url) && URL.canParse(url))) {
    throw new Error('SIMULATOR_DISCOVERY_URL must be an http:// or https:// URL');
  }
  return url;
}

export function readOptions(env: Environment): DataCenterOptions {
  const { SIMULATOR_STATE_DIR, SIMULATOR_TOKEN, SIMULATOR_HOST, SIMULATOR_LATENCY_MS, ETCD_BIN } = env;
  const etcd = (env['SIMULATOR_ETCD'] ?? 'auto') as EtcdChoice;
  const latencyMs = Number(SIMULATOR_LATENCY_MS ?? 300);
  if (!SIMULATOR_STATE_DIR) {
    throw new Error('SIMULATOR_STATE_DIR is not set');
  }
  if (!SIMULATOR_TOKEN) {
    throw new Error('SIMULATOR_TOKEN is not set');
  }
  if (!ETCD_CHOICES.includes(etcd)) {
    throw new Error(`SIMULATOR_ETCD must be one of ${ETCD_CHOICES.join(', ')}`);
  }
  if (!(latencyMs >= 0)) {
    throw new Error('SIMULATOR_LATENCY_MS is not a number of milliseconds');
  }
  const kubernetes = env['SIMULATOR_KUBERNETES'] || 'simulated';
  if (kubernetes !== 'auto' && kubernetes !== 'simulated') {
    throw new Error('SIMULATOR_KUBERNETES must be auto or simulated');
  }
  const memoryMb = env['SIMULATOR_MEMORY_MB'];
  if (memoryMb && !/^\d+$/.test(memoryMb)) {
    throw new Error('SIMULATOR_MEMORY_MB must be a whole number of megabytes, such as 2000');
  }
  return {
    stateDir: SIMULATOR_STATE_DIR,
    token: SIMULATOR_TOKEN,
    ...(SIMULATOR_HOST === undefined ? {} : { host: SIMULATOR_HOST }),
    port: port(env, 'SIMULATOR_PORT'),
    reservedPorts: reservedPorts(env),
    discoveryUrl: discoveryUrl(env),
    etcd,
    ...(ETCD_BIN === undefined ? {} : { etcdBinary: ETCD_BIN }),
    latencyMs,
    kubernetes,
    ...(env['SIMULATOR_LINK'] === 'true' && { link: true }),
    ...(env['SIMULATOR_LINK'] === 'shared' && { link: 'shared' as const }),
    partitions: env['SIMULATOR_PARTITIONS'] === 'true',
    oomKills: env['SIMULATOR_OOM_KILLS'] === 'true',
    binaries: readBinarySettings(env),
    ...(memoryMb ? { memoryBytes: Number(memoryMb) * 1e6 } : {}),
  };
}
