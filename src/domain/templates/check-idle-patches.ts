/** Warns of patches that change a machine's config but not the cluster. */

import { readPatch } from '../machine-config/merge/apply-patch';
import { identityOf, valueAt, type ConfigMap, readField } from '../machine-config/config-document';
import { CONTROL_PLANE_FIELDS, IGNORED_ON_WORKERS } from '../machine-config/control-plane-settings';
import type { Finding } from '../machine-config/validate/finding';
import { itemsIn } from '../machine-config/validate/field-rule';

type Config = readonly ConfigMap[];

const CODE = 'PATCH_WITHOUT_EFFECT';

/** Finds the settings in a patch for workers that only control planes read. */
export function checkWorkerPatch(content: string): Finding[] {
  const paths = (readPatch(content).documents ?? []).flatMap((document) => {
    const { kind } = identityOf(document);
    return IGNORED_ON_WORKERS.includes(kind)
      ? [kind]
      : CONTROL_PLANE_FIELDS.filter((at) => valueAt(document, at) !== undefined);
  });
  const remedy = 'Move it to a patch of the ControlPlane or Cluster document.';
  return paths.map((path) => ({
    path,
    code: CODE,
    reason: 'has no effect on workers, because only control planes read it',
    remedy,
  }));
}

/** The workloads that Talos creates at bootstrap and never deletes, and the settings that turn them off. */
const WORKLOADS = [
  { name: 'daemonset/kube-flannel', off: { 'cluster.network.cni.name': ['none', 'custom'] } },
  {
    name: 'daemonset/kube-proxy',
    off: { 'cluster.proxy.disabled': [true], 'KubeProxyConfig.enabled': [false] },
  },
  {
    name: 'deployment/coredns',
    off: { 'cluster.coreDNS.disabled': [true], 'KubeCoreDNSConfig.enabled': [false] },
  },
] as const;

/** Compares the control-plane configs of a running cluster. */
export function checkLeftRunning(after: Config, before: Config): Finding[] {
  const left = WORKLOADS.flatMap(({ name, off }): Finding[] => {
    const offIn = (config: Config): string | undefined =>
      Object.entries<readonly unknown[]>(off).find(([path, values]) =>
        values.includes(readField(config, path)),
      )?.[0];
    const path = offIn(before) === undefined ? offIn(after) : undefined;
    const remedy = `Once its replacement works, run: kubectl -n kube-system delete ${name}`;
    return path === undefined
      ? []
      : [{ path, code: CODE, reason: `does not stop ${name}, which is already running`, remedy }];
  });
  const manifests = ['cluster.inlineManifests', 'cluster.extraManifests'].filter((path) => {
    const items = (config: Config): string[] =>
      itemsIn(readField(config, path)).map((item) => JSON.stringify(item));
    const kept = new Set(items(after));
    return items(before).some((item) => !kept.has(item));
  });
  const reason = 'changes no existing object, because Talos only creates those that are missing';
  const remedy = 'Use kubernetes.manifests with mode: full, or change the objects with kubectl.';
  return [...left, ...manifests.map((path) => ({ path, code: CODE, reason, remedy }))];
}
