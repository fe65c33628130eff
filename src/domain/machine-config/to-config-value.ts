/** Converts a YAML syntax tree to config values, typing plain scalars by YAML 1.2. */
import { isNull, type YamlNode, type YamlScalar } from '../yaml/yaml-tree';
import { NumberText, readNumber, type ConfigScalar, type ConfigValue } from './config-document';

export function toConfigValue(node: YamlNode): ConfigValue {
  switch (node.kind) {
    case 'scalar':
      return toScalar(node);
    case 'list':
      return node.items.map(toConfigValue);
    case 'map':
      // fromEntries defines properties: a key named __proto__ stays a key.
      return Object.fromEntries(node.entries.map(({ key, value }) => [key.text, toConfigValue(value)]));
  }
}

const TRUE = /^(?:true|True|TRUE)$/;
const FALSE = /^(?:false|False|FALSE)$/;
const NO_NUMBER = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;

function toScalar(node: YamlScalar): ConfigScalar {
  if (node.style !== 'PLAIN') {
    return node.text;
  }
  if (isNull(node)) {
    return null;
  }
  if (TRUE.test(node.text) || FALSE.test(node.text)) {
    return TRUE.test(node.text);
  }
  return NO_NUMBER.test(node.text) ? new NumberText(node.text) : (readNumber(node.text) ?? node.text);
}
