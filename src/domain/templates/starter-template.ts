/** The template of a cluster that is created from a name, a size and a number of workers. */
import type { Pool } from '../clusters/worker-pools';
import { printDuration } from './read/read-seconds';

export interface Starter {
  readonly name: string;
  readonly size: string;
  readonly provider: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly metricsServer?: boolean;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly ttlSeconds?: number | undefined;
  readonly pool?: (Pool & { readonly size: number }) | undefined;
}

/** A JSON string is a YAML string, so no value can add a field. */
const quote = (text: string): string => JSON.stringify(text);

function labelLines(labels: Starter['labels'] = {}): string {
  const lines = Object.entries(labels).map(([key, value]) => `  ${quote(key)}: ${quote(value)}\n`);
  return lines.length === 0 ? '' : `labels:\n${lines.join('')}`;
}

export function starterTemplate(starter: Starter): string {
  const { name, size, provider, pool, metricsServer, labels, ttlSeconds, ...versions } = starter;
  const ttl = ttlSeconds === undefined ? '' : `ttl: ${printDuration(ttlSeconds)}\n`;
  const features = metricsServer === true ? 'features:\n  metricsServer: true\n' : '';
  const version = (text: string): string => quote(`v${text.replace(/^v/, '')}`);
  const cluster = `kind: Cluster
name: ${quote(name)}
${labelLines(labels)}${ttl}kubernetes:
  version: ${version(versions.kubernetesVersion)}
talos:
  version: ${version(versions.talosVersion)}
${features}---
kind: ControlPlane
managed:
  enabled: true
  provider: ${quote(provider)}
  size: ${quote(size)}
`;
  return pool === undefined
    ? cluster
    : `${cluster}---
kind: Workers
name: ${quote(pool.name)}
machineClass:
  name: ${quote(pool.machineClass)}
  size: ${pool.size}
`;
}
