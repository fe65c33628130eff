/** The API server's documents that Talos merges by name, or whose fields depend on each other. */
import { DomainError } from '../../shared/errors';
import { valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';
import { podSecurity } from '../render/base-cluster-section';
import { isGiven, itemsIn, mapIn } from '../validate/field-rule';
import {
  DELETE,
  hasDeletion,
  isDeletion,
  NoEquivalent,
  ofKind,
  type Effect,
  type Settings,
  type Surroundings,
} from './equivalent';

const PLUGINS = 'cluster.apiServer.admissionControl';
const AUTHORIZERS = 'cluster.apiServer.authorizationConfig';
const FLAGS = 'cluster.apiServer.extraArgs';

const itemOf = ({ apiVersion: _apiVersion, kind: _kind, ...item }: ConfigMap): ConfigMap => item;

/** Merges a document into Talos's defaults and the earlier ones of its kind. `list` has those in their v1alpha1 form. */
function mergedItems(
  defaults: readonly ConfigMap[],
  document: ConfigMap,
  { earlier }: Surroundings,
  list?: string,
): ConfigMap[] | NoEquivalent {
  const { apiVersion = '', kind = '' } = document;
  const asDocument = (item: ConfigMap): ConfigMap => ({ apiVersion, kind, ...item });
  const patches = earlier.flatMap((one) =>
    one['kind'] === kind ? [one] : itemsIn(list && valueAt(one, list)).map((item) => asDocument(mapIn(item))),
  );
  try {
    return mergeDocuments(defaults.map(asDocument), [...patches, document]).map(itemOf);
  } catch (error) {
    if (error instanceof DomainError) {
      return new NoEquivalent(`Correct it: ${error.message}.`);
    }
    throw error;
  }
}

/** The plugin is added first, because deleting one that is missing is an error. */
const withoutPlugin = ({ name = '' }: ConfigMap): Settings[] => [
  { [PLUGINS]: [{ name }] },
  { [PLUGINS]: [{ name, ...DELETE }] },
];

export const deletePlugin = (document: ConfigMap, { reachesWorkers }: Surroundings): Effect =>
  reachesWorkers ? withoutPlugin(document) : { [PLUGINS]: [{ name: document['name'] ?? '', ...DELETE }] };

/** v1alpha1 cannot delete a key inside a list's item, so the whole item is replaced. */
export function translatePlugin(document: ConfigMap, around: Surroundings): Effect {
  if (!hasDeletion(document)) {
    return { [PLUGINS]: [itemOf(document)] };
  }
  const items = mergedItems(
    [{ name: 'PodSecurity', configuration: podSecurity() }],
    document,
    around,
    PLUGINS,
  );
  return items instanceof NoEquivalent
    ? items
    : [...withoutPlugin(document), { [PLUGINS]: items.filter(({ name }) => name === document['name']) }];
}

const DEFAULT_AUTHORIZERS: readonly ConfigMap[] = [
  { name: 'node', type: 'Node' },
  { name: 'rbac', type: 'RBAC' },
];

/** With v1alpha1, Talos adds a Node or RBAC authorizer that the list lacks. That must not undo a deletion. */
function staysDeleted(document: ConfigMap, { all }: Surroundings): boolean {
  const type = DEFAULT_AUTHORIZERS.find(({ name }) => name === document['name'])?.['type'];
  return (
    isDeletion(document) &&
    type !== undefined &&
    !ofKind(all, document['kind']).some((one) => one['type'] === type) &&
    !ofKind(all, 'KubeAPIServerConfig').some(isDeletion)
  );
}

/** Translates an authorizer or its deletion. Their order matters, and v1alpha1 only appends to the list. */
export function translateAuthorizer(document: ConfigMap, around: Surroundings): Effect {
  if (staysDeleted(document, around)) {
    return new NoEquivalent('Remove the deletion, or add an authorizer of the same type after it.');
  }
  const before = ofKind(around.earlier, document['kind']);
  const isDefault = ({ name }: ConfigMap): boolean => DEFAULT_AUTHORIZERS.some((one) => one['name'] === name);
  if (isDeletion(document) && ofKind(around.all, document['kind']).every(isDeletion)) {
    return {};
  }
  const isAppended =
    !hasDeletion(document) &&
    before.every((one) => !isDeletion(one) && one['name'] !== document['name']) &&
    (!isDefault(document) || (isGiven(document['type']) && before.every(isDefault)));
  if (isAppended) {
    return { [AUTHORIZERS]: [itemOf(document)] };
  }
  const items = mergedItems(DEFAULT_AUTHORIZERS, document, around, AUTHORIZERS);
  return items instanceof NoEquivalent
    ? items
    : [{ [AUTHORIZERS]: [] }, { [AUTHORIZERS]: DELETE }, { [AUTHORIZERS]: items }];
}

export function translateServiceAccount(document: ConfigMap, around: Surroundings): Effect {
  const items = mergedItems([{}], document, around);
  if (items instanceof NoEquivalent) {
    return items;
  }
  const [merged = {}] = items;
  const url = valueAt(merged, 'issuer.issuerURL');
  const { publicKeys, issuers, audiences } = mapIn(merged['accepted']);
  if (isGiven(publicKeys)) {
    return new NoEquivalent("Remove it. Only the cluster's own key verifies tokens.", 'accepted.publicKeys');
  }
  if (url === undefined && isGiven(issuers)) {
    return new NoEquivalent('Also set issuer.issuerURL, the issuer of new tokens.', 'accepted.issuers');
  }
  const accepted = isGiven(audiences) ? itemsIn(audiences) : [url ?? []].flat();
  return {
    ...(url !== undefined && { [`${FLAGS}.service-account-issuer`]: [url, ...itemsIn(issuers)] }),
    ...(accepted.length > 0 && { [`${FLAGS}.api-audiences`]: accepted }),
  };
}
