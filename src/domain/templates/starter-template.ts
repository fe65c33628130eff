/** The template of a cluster that is created from a name, a size and a number of workers. */
import type { Pool } from '../clusters/worker-pools';

export interface Starter {
  readonly name: string;
  readonly size: string;
  readonly provider: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly metricsServer?: boolean;
  readonly pool?: (Pool & { readonly size: number }) | undefined;
}

/** A JSON string is a YAML string, so no value can add a field. */
const quote = (text: string): string => JSON.stringify(text);

export function starterTemplate({ name, size, provider, pool, metricsServer, ...versions }: Starter): string {
  const features = metricsServer === true ? 'features:\n  metricsServer: true\n' : '';
  const version = (text: string): string => quote(`v${text.replace(/^v/, '')}`);
  const cluster = `kind: Cluster
name: ${quote(name)}
kubernetes:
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
