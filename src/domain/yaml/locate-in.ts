/** Finds the closest source position of a dotted path in YAML documents. */
import { entryOf, type Place, type YamlNode } from './yaml-tree';

/** A path starts with the document's kind, if it has one. */
export function locateIn(documents: readonly YamlNode[], path: string): Place | undefined {
  const steps = path.split('.');
  const ofKind = documents.find((document) => kindOf(document) === steps[0]);
  const document = ofKind ?? documents.find((one) => kindOf(one) === undefined) ?? documents[0];
  return document && descend(document, ofKind === undefined ? steps : steps.slice(1), document.at);
}

export function kindOf(document: YamlNode): string | undefined {
  const kind = entryOf(document, 'kind')?.value;
  return kind?.kind === 'scalar' ? kind.text : undefined;
}

function descend(node: YamlNode, [step, ...deeper]: readonly string[], at: Place): Place {
  if (step === undefined) {
    return at;
  }
  if (node.kind === 'list') {
    const item = node.items[Number(step)];
    return item === undefined ? at : descend(item, deeper, item.at);
  }
  const entry = entryOf(node, step);
  return entry === undefined ? at : descend(entry.value, deeper, entry.key.at);
}
