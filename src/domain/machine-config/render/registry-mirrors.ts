import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';
import { mapIn, textIn } from '../validate/field-rule';

/** Adds mirrors for the registries that the config does not mirror itself. Its own `*` covers them all. */
export function withRegistryMirrors(
  documents: ConfigMap[],
  mirrors: Readonly<Record<string, string>> = {},
): ConfigMap[] {
  const own = [
    ...Object.keys(mapIn(valueAt(documents.find(isV1Alpha1) ?? {}, 'machine.registries.mirrors'))),
    ...documents.filter(({ kind }) => kind === 'RegistryMirrorConfig').map(({ name }) => textIn(name)),
  ];
  const added = Object.entries(mirrors)
    .filter(([registry]) => !own.includes(registry) && !own.includes('*'))
    .map(([registry, url]) => ({
      machine: { registries: { mirrors: { [registry]: { endpoints: [url] } } } },
    }));
  return added.length === 0 ? documents : mergeDocuments(documents, added);
}
