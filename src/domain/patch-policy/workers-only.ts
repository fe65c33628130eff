/**
 * In a managed cluster, a cluster-wide patch with reserved machine settings applies to workers only. This keeps
 * templates written for unmanaged clusters working.
 */
import { isNull, type YamlNode } from '../yaml/yaml-tree';
import { findReserved, findReservedOrRepeated } from './find-reserved';
import { reservedFor } from './reserved-fields';
import { kindOf } from '../yaml/locate-in';

const OF_CLUSTER = /^Kube(?!letConfig|NodeConfig|PrismConfig|CredentialProviderConfig)/;
const hosted = reservedFor({ role: 'control-plane', managed: true });
const ofWorkers = reservedFor({ role: 'worker', managed: true });

/**
 * The reserved fields that limit a patch to workers. Undefined if there are none, or if the patch also has cluster-wide
 * or shared settings and must be refused.
 */
export function fieldsOnlyForWorkers(documents: readonly YamlNode[]): readonly string[] | undefined {
  // Count repeated platform values first, so that a stored workers-only patch never reaches the control plane.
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

/**
 * Whether a document has only machine settings. Most kinds that start with `Kube` are cluster settings, and so is
 * KubeSpan: the control plane and the workers must agree on it.
 */
function isOfMachine(document: YamlNode): boolean {
  const kind = kindOf(document);
  return document.kind === 'map' && (kind === undefined ? onlyMachine(document) : !OF_CLUSTER.test(kind));
}

const onlyMachine = (document: YamlNode): boolean =>
  document.kind === 'map' && document.entries.every(({ key }) => key.text === 'machine');
