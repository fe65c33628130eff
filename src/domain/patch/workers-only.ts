/**
 * A patch of a whole managed cluster that is about machines reaches the tenant's own machines only: those of the control
 * plane are the platform's. Templates that were written for machines of one's own keep their meaning that way.
 */
import { entryOf, isNull, type YamlNode } from '../yaml/yaml-tree';
import { findReserved, findReservedOrRepeated } from './find-reserved';
import { reservedFor } from './reserved-fields';

const hosted = reservedFor({ role: 'control-plane', managed: true });
const ofWorkers = reservedFor({ role: 'worker', managed: true });

/**
 * The fields for which the patch is kept from the control plane. Undefined: it may reach all machines, or it is to be
 * refused, since it also says something of the cluster as a whole or of what workers share.
 */
export function fieldsOnlyForWorkers(documents: readonly YamlNode[]): readonly string[] | undefined {
  // Repeats count first, so that a stored patch for workers never starts to reach the control plane.
  return onlyForWorkers(documents, findReservedOrRepeated) ?? onlyForWorkers(documents, findReserved);
}

function onlyForWorkers(
  documents: readonly YamlNode[],
  find: typeof findReserved,
): readonly string[] | undefined {
  const written = documents.filter((document) => !isNull(document));
  const touched = written.flatMap((document) => find(document, kindOf(document), hosted));
  const isAboutMachines = written.every(
    (document) => isOfMachine(document) && find(document, kindOf(document), ofWorkers).length === 0,
  );
  return touched.length > 0 && isAboutMachines ? [...new Set(touched.map(({ field }) => field))] : undefined;
}

const kindOf = (document: YamlNode): string | undefined => {
  const kind = entryOf(document, 'kind')?.value;
  return kind?.kind === 'scalar' ? kind.text : undefined;
};

/** Documents of Kubernetes begin with Kube, but for the mesh of machines, which workers share anyway. */
function isOfMachine(document: YamlNode): boolean {
  const kind = kindOf(document);
  return document.kind === 'map' && (kind === undefined ? onlyMachine(document) : !kind.startsWith('Kube'));
}

const onlyMachine = (document: YamlNode): boolean =>
  document.kind === 'map' && document.entries.every(({ key }) => key.text === 'machine');
