/** Validates node labels, annotations, taints and volume encryption keys as Talos does. */
import { isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { invalid, type Finding } from './finding';

const NAME = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const PREFIX = /^(?=.{1,253}$)[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*$/;

export function checkNodeValues(document: ConfigMap): Finding[] {
  return [
    ...checkKeys(document, 'machine.nodeLabels'),
    ...checkKeys(document, 'machine.nodeAnnotations'),
    ...checkLabelValues(document),
    ...checkTaints(document),
    ...['state', 'ephemeral'].flatMap((volume) => checkKeySlots(document, volume)),
  ];
}

function entriesAt(document: ConfigMap, path: string): [string, ConfigValue][] {
  const value = valueAt(document, path);
  return isMap(value) ? Object.entries(value) : [];
}

function checkKeys(document: ConfigMap, path: string): Finding[] {
  return entriesAt(document, path).flatMap(([key]) => {
    const [name = '', prefix] = key.split('/').reverse();
    const isKey =
      NAME.test(name) && (prefix === undefined || PREFIX.test(prefix)) && key.split('/').length <= 2;
    return isKey
      ? []
      : [
          invalid(
            path,
            `"${key}" is not a valid Kubernetes key`,
            'Use name or prefix/name, with letters, digits, -, _ and dots.',
          ),
        ];
  });
}

function checkLabelValues(document: ConfigMap): Finding[] {
  return entriesAt(document, 'machine.nodeLabels').flatMap(([key, value]) => {
    const text = typeof value === 'string' ? value : '';
    return text === '' || NAME.test(text)
      ? []
      : [
          invalid(
            `machine.nodeLabels.${key}`,
            'is not a valid label value',
            'Use at most 63 letters, digits, -, _ and dots.',
          ),
        ];
  });
}

const EFFECTS = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

/** Checks that each node taint's value is `effect` or `value:effect`. */
function checkTaints(document: ConfigMap): Finding[] {
  return entriesAt(document, 'machine.nodeTaints').flatMap(([key, value]) =>
    value === null || EFFECTS.includes(textOf(value).split(':').at(-1) ?? '')
      ? []
      : [
          invalid(
            `machine.nodeTaints.${key}`,
            'has no valid taint effect',
            `End the value with one of ${EFFECTS.join(', ')}.`,
          ),
        ],
  );
}

const KEY_KINDS = ['static', 'nodeID', 'kms', 'tpm'];

function checkKeySlots(document: ConfigMap, volume: string): Finding[] {
  const at = `machine.systemDiskEncryption.${volume}`;
  const encryption = valueAt(document, at);
  return isMap(encryption) ? checkEncryptionKeys(encryption, at) : [];
}

export function checkEncryptionKeys({ keys }: ConfigMap, at: string): Finding[] {
  const list = Array.isArray(keys) ? keys.map((key) => (isMap(key) ? key : {})) : [];
  const slots = list.map(({ slot }) => slot ?? 0);
  return [
    ...(list.length > 0 ? [] : [invalid(`${at}.keys`, 'is required', 'Add at least one key.')]),
    ...list.flatMap((key, i) => [
      ...(KEY_KINDS.some((kind) => isMap(key[kind]))
        ? []
        : [invalid(`${at}.keys.${i}`, 'has no key type', `Set one of ${KEY_KINDS.join(', ')}.`)]),
      ...(slots.indexOf(slots[i] ?? 0) === i
        ? []
        : [invalid(`${at}.keys.${i}.slot`, 'is taken by another key', 'Use another slot.')]),
    ]),
  ];
}
