/** Finds kubelet settings that Talos accepts, but with which the kubelet exits or cannot register its Node. */
import {
  isLabelKey,
  isLabelValue,
  TAINT_EFFECTS,
  taintOf,
  type Taint,
  isReservedLabel,
} from '../kubernetes/labels-and-taints';
import { type ConfigMap, readField } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/finding';
import { mapIn } from '../machine-config/validate/field-rule';
import { pairsIn, taintsIn } from '../machine-config/kubelet-values';

const FLAGS = 'machine.kubelet.extraArgs';
const TAINTS = 'machine.kubelet.extraConfig.registerWithTaints';

const fatal = (path: string, why: string, remedy: string): Finding => ({
  path,
  code: 'CONFIG_BREAKS_CLUSTER',
  reason: `${why}, so the kubelet would not run`,
  remedy,
});

const isValid = (key: string, value: string): boolean => isLabelKey(key) && isLabelValue(value);

const checkTaints = (path: string, taints: readonly Taint[]): Finding[] =>
  taints
    .filter(({ key, value, effect }) => !isValid(key, value) || !TAINT_EFFECTS.includes(effect))
    .slice(0, 1)
    .map(({ key }) =>
      fatal(
        path,
        `has the invalid taint ${JSON.stringify(key.slice(0, 80))}`,
        `Give it a valid key and value, and one of the effects ${TAINT_EFFECTS.join(', ')}.`,
      ),
    );

export function checkKubelet(config: readonly ConfigMap[]): Finding[] {
  const flags = mapIn(readField(config, FLAGS));
  const [label] =
    pairsIn(flags['node-labels']).find(([key, value]) => isReservedLabel(key) || !isValid(key, value)) ?? [];
  return [
    ...Object.keys(flags)
      .filter((name) => name.startsWith('-'))
      .map((name) =>
        fatal(`${FLAGS}.${name}`, 'begins with dashes, which Talos adds itself', 'Remove the dashes.'),
      ),
    ...(label === undefined
      ? []
      : [
          fatal(
            `${FLAGS}.node-labels`,
            `has the label ${JSON.stringify(label.slice(0, 80))}, which a kubelet may not set`,
            'Move it to nodeLabels of the Workers document.',
          ),
        ]),
    ...checkTaints(`${FLAGS}.register-with-taints`, pairsIn(flags['register-with-taints']).map(taintOf)),
    ...checkTaints(TAINTS, taintsIn(readField(config, TAINTS))),
  ];
}
