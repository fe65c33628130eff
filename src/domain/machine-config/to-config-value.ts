/** Converts a YAML syntax tree to config values, typing plain scalars by YAML 1.2. */
import { entryOf, isNull, type YamlNode, type YamlScalar } from '../yaml/yaml-tree';
import { NumberText, readNumber, type ConfigScalar, type ConfigValue } from './config-document';
import { shapeAt, shapeBelow } from './schema/document-fields';
import type { FieldShape } from './schema/field-shape';

export function toConfigValue(document: YamlNode): ConfigValue {
  const kind = entryOf(document, 'kind')?.value;
  return convert(document, shapeAt(kind?.kind === 'scalar' ? kind.text : '', []));
}

function convert(node: YamlNode, shape: FieldShape | undefined): ConfigValue {
  switch (node.kind) {
    case 'scalar':
      return byField(node, shape) ?? toScalar(node);
    case 'list':
      return node.items.map((item) =>
        convert(item, shape?.kind === 'flag' ? shape : shapeBelow(shape, '[]')),
      );
    case 'map':
      // Build the mapping with Object.fromEntries, so that a key named `__proto__` cannot change its prototype.
      return Object.fromEntries(
        node.entries.map(({ key, value }) => [key.text, convert(value, shapeBelow(shape, key.text))]),
      );
  }
}

/** Talos keeps the spelling of `TRUE` in a string field, and reads `yes` in a boolean field as true. */
function byField({ text }: YamlScalar, shape: FieldShape | undefined): ConfigScalar | undefined {
  if (shape?.kind === 'boolean' && (YES.test(text) || NO.test(text))) {
    return YES.test(text);
  }
  return (shape?.kind === 'text' || shape?.kind === 'flag') && /^(?:True|TRUE|False|FALSE)$/.test(text)
    ? text
    : undefined;
}

const YES = /^(?:[yY]|[yY]es|YES|[oO]n|ON)$/;
const NO = /^(?:[nN]|[nN]o|NO|[oO]ff|OFF)$/;
const TRUE = /^(?:true|True|TRUE)$/;
const FALSE = /^(?:false|False|FALSE)$/;
const NO_NUMBER = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;

function toScalar(node: YamlScalar): ConfigScalar {
  if (node.style !== 'PLAIN' || node.taggedString === true) {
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
