/** Talos refuses two inline manifests of one name, which a patch that is listed at two levels causes. */
import { isMap, isSeq, type YAMLMap } from 'yaml';
import type { ConversionNote } from './convert-patches';
import { setItems, textOfNode } from './editable-yaml';
import { inlined, patchesOf, readEntry } from './patch-entry';

/** Drops a manifest that repeats an earlier one exactly. `owners` are the documents that reach the control plane. */
export function dedupeManifests(
  owners: readonly YAMLMap[],
  files: ReadonlyMap<string, string>,
): ConversionNote[] {
  const notes: ConversionNote[] = [];
  const seen = new Set<string>();
  const isFirst = (item: unknown, owner: YAMLMap): boolean => {
    const [name = '', contents = ''] = ['name', 'contents'].map((key) =>
      isMap(item) ? textOfNode(item.get(key)) : '',
    );
    const key = JSON.stringify([name, contents]);
    if (contents === '' || !seen.has(key)) {
      seen.add(key);
      return true;
    }
    const path = `${textOfNode(owner.get('kind'))}.patches: inline manifest ${name}`;
    notes.push({ action: 'dropped', path, reason: 'an earlier patch has the same manifest' });
    return false;
  };
  for (const owner of owners) {
    const entries = patchesOf(owner).flatMap((entry) => {
      const documents = readEntry(entry, files);
      const before = notes.length;
      for (const list of documents.map((one) => one.getIn(['cluster', 'inlineManifests'])).filter(isSeq)) {
        list.items = list.items.filter((item) => isFirst(item, owner));
      }
      return notes.length === before ? [entry] : inlined(entry, documents);
    });
    setItems(owner, 'patches', entries);
  }
  return notes;
}
