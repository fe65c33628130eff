/** Finds kubelet settings that Talos accepts, but with which the kubelet exits or cannot register its Node. */
import {
  isLabelKey,
  isLabelValue,
  TAINT_EFFECTS,
  taintOf,
  type Taint,
} from '../kubernetes/labels-and-taints';
import type { ConfigMap, ConfigValue } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/config-rules';
import { itemsIn, mapIn, textIn } from '../machine-config/validate/field-rule';
import { isReservedLabel } from './check-worker-node';
import { readField } from './cluster-rules';

const FLAGS = 'machine.kubelet.extraArgs';
const TAINTS = 'machine.kubelet.extraConfig.registerWithTaints';

/** Splits a flag's value, such as `a=b,c:NoSchedule`, into keys and the text after them. */
export const pairsIn = (flag: ConfigValue | undefined): [string, string][] =>
  [flag]
    .flat()
    .flatMap((text) => textIn(text).split(','))
    .map((pair) => pair.trim())
    .filter((pair) => pair !== '')
    .map((pair) => [pair.replace(/[=:].*/, ''), pair.replace(/^[^=:]*=?/, '')]);

export const taintsIn = (list: ConfigValue | undefined): Taint[] =>
  itemsIn(list)
    .map(mapIn)
    .map(({ key, value, effect }) => ({ key: textIn(key), value: textIn(value), effect: textIn(effect) }));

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
