/** Converts manifest YAML to the JSON that kubectl would send. kubectl resolves unquoted values by YAML 1.1. */
import { isNull, type YamlNode, type YamlScalar } from '../yaml/yaml-tree';

/** Decides whether `yes`, `no`, `on` and `off` are booleans (1.1) or strings (1.2). */
export type YamlVersion = '1.1' | '1.2';

const BOOLEANS: Readonly<Record<YamlVersion, { readonly yes: RegExp; readonly no: RegExp }>> = {
  '1.1': {
    yes: /^(?:true|True|TRUE|y|Y|yes|Yes|YES|on|On|ON)$/,
    no: /^(?:false|False|FALSE|n|N|no|No|NO|off|Off|OFF)$/,
  },
  '1.2': { yes: /^(?:true|True|TRUE)$/, no: /^(?:false|False|FALSE)$/ },
};
const NAME_FIELDS: readonly string[] = ['kind', 'name', 'namespace'];

/** Unlike in kubectl, keys and names stay as written: a key `on` or a namespace `no` is never meant as a boolean. */
export function toManifestJson(node: YamlNode, version: YamlVersion): unknown {
  switch (node.kind) {
    case 'scalar':
      return resolveScalar(node, version);
    case 'list':
      return node.items.map((item) => toManifestJson(item, version));
    case 'map':
      return Object.fromEntries(
        node.entries.map(({ key, value }) => {
          const isName = value.kind === 'scalar' && NAME_FIELDS.includes(key.text);
          return [key.text, toManifestJson(value, isName ? '1.2' : version)];
        }),
      );
  }
}

function resolveScalar(node: YamlScalar, version: YamlVersion): unknown {
  const { text, style, taggedString } = node;
  if (style !== 'PLAIN' || taggedString === true) {
    return text;
  }
  if (isNull(node)) {
    return null;
  }
  const { yes, no } = BOOLEANS[version];
  return yes.test(text) || no.test(text) ? yes.test(text) : (parseNumber(text) ?? text);
}

/** A leading zero means octal, as in `defaultMode: 0644`. */
function parseNumber(text: string): number | undefined {
  const [, sign, written] = /^([-+]?)([\d.][\w.+-]*)$/.exec(text) ?? [];
  if (written === undefined) {
    return undefined;
  }
  const digits = written.replaceAll('_', '');
  const value = /^0[0-7]+$/.test(digits) ? parseInt(digits, 8) : Number(digits);
  if (!Number.isFinite(value)) {
    return undefined;
  }
  return sign === '-' ? -value : value;
}
