/**
 * Warns of labels and taints that a worker cannot give its Node. Talos applies them all in one update with the kubelet's
 * credentials, and Kubernetes's NodeRestriction admission plugin refuses the whole update.
 */
import { type ConfigMap, readField } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/finding';
import { itemsIn, mapIn, textIn } from '../machine-config/validate/field-rule';
import { talosHas } from '../versions/talos-capabilities';
import { isReservedLabel } from '../kubernetes/labels-and-taints';

type Config = readonly ConfigMap[];

const LABELS = ['machine.nodeLabels', 'KubeNodeConfig.labels'];
const TAINTS = ['machine.nodeTaints', 'KubeNodeConfig.taints'];
const REGISTERED = ['machine.kubelet.extraConfig', 'KubeletConfig.config'];

const keysAt = (config: Config, fields: readonly string[]): { key: string; path: string }[] =>
  fields.flatMap((field) =>
    Object.keys(mapIn(readField(config, field))).map((key) => ({ key, path: `${field}.${key}` })),
  );

const ignored = (path: string, what: string, remedy: string): Finding => ({
  path,
  code: 'PATCH_WITHOUT_EFFECT',
  reason: `is refused by Kubernetes, which does not let a worker ${what}; Talos then applies none of its labels, annotations and taints`,
  remedy,
});

/** `running` is the config of the workers that have registered their Nodes already, if there are any. */
export function checkWorkerNode(config: Config, talosVersion: string, running?: Config): Finding[] {
  const registered = new Set([
    ...REGISTERED.flatMap((field) => itemsIn(readField(config, `${field}.registerWithTaints`))).map(
      (taint) => mapIn(taint)['key'],
    ),
    ...(talosHas('registersNodeTaints', talosVersion) ? keysAt(running ?? config, TAINTS) : []).map(
      ({ key }) => key,
    ),
  ]);
  return [
    ...keysAt(config, LABELS)
      .filter(({ key }) => isReservedLabel(key))
      .map(({ path }) => ignored(path, 'set this label', 'Move it to nodeLabels of the Workers document.')),
    ...[
      ...keysAt(config, TAINTS).filter(({ key }) => !registered.has(key)),
      ...changedTaints(config, running),
    ].map(({ path }) => ignored(path, 'change its taints', TAINT_REMEDY)),
    ...checkRegisteredTaints(config, running),
  ];
}

const TAINT_REMEDY = 'Move it to nodeTaints of the Workers document, which also reaches running workers.';

const valueOf = (config: Config, key: string): string | undefined =>
  TAINTS.map((field) => mapIn(readField(config, field))[key])
    .filter((value) => value !== undefined)
    .map(textIn)[0];

/** The taints that running workers have from Talos, and that the config changes or drops. */
const changedTaints = (config: Config, running: Config = config): { path: string }[] =>
  keysAt(running, TAINTS).filter(({ key }) => valueOf(running, key) !== valueOf(config, key));

function checkRegisteredTaints(config: Config, running: Config = config): Finding[] {
  const paths = [
    ...REGISTERED.map((field) => `${field}.registerWithTaints`),
    ...['register-with-taints', 'node-labels'].map((flag) => `machine.kubelet.extraArgs.${flag}`),
  ];
  return paths
    .filter((path) => JSON.stringify(readField(config, path)) !== JSON.stringify(readField(running, path)))
    .map((path) => ({
      path,
      code: 'ONLY_NEW_MACHINES',
      reason: 'applies only when a Node registers, so running workers keep what they have',
      remedy: 'Use nodeLabels or nodeTaints of the Workers document, which also reach running workers.',
    }));
}
