/** Converts a YAML syntax tree to plain data, for input that no schema of ours types. */
import { parse } from 'yaml';
import { isNull, type YamlNode } from './yaml-tree';

/** Only such a plain scalar can be a boolean or a number in YAML 1.2. */
const MAY_BE_TYPED = /^(?:true|false|[-+]?\.?\d[\w.+-]*)$/i;

export function toPlainValue(node: YamlNode): unknown {
  switch (node.kind) {
    case 'list':
      return node.items.map(toPlainValue);
    case 'map':
      return Object.fromEntries(node.entries.map(({ key, value }) => [key.text, toPlainValue(value)]));
    case 'scalar': {
      if (isNull(node)) {
        return null;
      }
      const mayBeTyped = node.style === 'PLAIN' && node.taggedString !== true && MAY_BE_TYPED.test(node.text);
      return mayBeTyped ? parse(node.text) : node.text;
    }
  }
}
