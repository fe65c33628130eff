/** Parses a template's `kubernetes.manifests` into Kubernetes objects. */
import { z } from 'zod';
import type { Violation } from '../shared/errors';
import { readYaml } from '../yaml/read-yaml';
import { Report } from '../yaml/report';
import { toManifestJson, type YamlVersion } from './manifest-json';
import { splitDocuments } from '../yaml/split-documents';
import { checkExpandedSize, checkTextSize } from '../yaml/yaml-limits';
import type { YamlNode } from '../yaml/yaml-tree';
import type { Stored } from '../shared/stored';
import { isRecord } from '../shared/records';

/** Identifies a Kubernetes object. */
export const ObjectRef = z.object({
  apiVersion: z.string(),
  kind: z.string(),
  name: z.string(),
  /** If absent, namespaced kinds use `default`. */
  namespace: z.string().optional(),
});
export type ObjectRef = Stored<typeof ObjectRef>;

export interface KubernetesObject extends ObjectRef {
  readonly body: Readonly<Record<string, unknown>>;
}

export interface ReadManifest {
  readonly objects: readonly KubernetesObject[];
  readonly faults: readonly Violation[];
}

export function readManifest(text: string, version: YamlVersion = '1.1'): ReadManifest {
  const report = new Report();
  const objects = [...readManifestInParts(text, version, report)].flat();
  const size = checkExpandedSize(text, report.aliasCharacters);
  return { objects, faults: [...report.violations, ...(size === undefined ? [] : [{ path: '', ...size }])] };
}

/** Yields after each batch of documents, which bounds the parser's memory and lets the caller pause. */
export function* readManifestInParts(
  text: string,
  version: YamlVersion,
  report: Report,
): Generator<KubernetesObject[]> {
  const size = checkTextSize(text);
  if (size !== undefined) {
    report.refuse(undefined, { path: '', ...size });
    return;
  }
  let lines = 0;
  let documents = 0;
  for (const part of splitDocuments(text)) {
    const nodes = readYaml({ text: part, file: '', shift: { lines, columns: 0 } }, report);
    yield objectsOf(nodes, documents, version, report);
    lines += part.split('\n').length - 1;
    documents += nodes.length;
  }
}

function objectsOf(
  nodes: readonly YamlNode[],
  firstIndex: number,
  version: YamlVersion,
  report: Report,
): KubernetesObject[] {
  return nodes.flatMap((node, index) => {
    const body = toManifestJson(node, version);
    // Tools such as Helm emit documents that contain only comments.
    const found = body === null ? [] : toObjects(body);
    if (found === undefined) {
      const reason = 'A manifest is a Kubernetes object with apiVersion, kind and metadata.name.';
      const remedy = 'Set all three fields. Render Helm charts and kustomizations first.';
      report.refuse(node.at, { path: `[${firstIndex + index}]`, code: 'MANIFEST_OBJECT', reason, remedy });
    }
    return found ?? [];
  });
}

export const refOf = ({ apiVersion, kind, name, namespace }: ObjectRef): ObjectRef => ({
  apiVersion,
  kind,
  name,
  ...(namespace !== undefined && { namespace }),
});

/** The namespace of a namespaced object. An empty one, as Helm renders it, means `default`. */
export const namespaceOf = ({ namespace = '' }: ObjectRef): string =>
  namespace === '' ? 'default' : namespace;

export const groupOf = ({ apiVersion }: ObjectRef): string => apiVersion.split('/').slice(0, -1).join();

/** An object's identity, which does not include the API version. */
export const identityOf = (ref: ObjectRef, namespaced: boolean): string =>
  JSON.stringify([groupOf(ref), ref.kind, ref.name, namespaced && namespaceOf(ref)]);

export const isSameObject = (a: ObjectRef, b: ObjectRef, namespaced: boolean): boolean =>
  a.name === b.name && identityOf(a, namespaced) === identityOf(b, namespaced);

/** Returns the object, or a List's items; undefined if any is not a Kubernetes object. */
export function toObjects(body: unknown): KubernetesObject[] | undefined {
  if (!isRecord(body)) {
    return undefined;
  }
  const { apiVersion, kind, metadata, items } = body;
  const { name, namespace } = isRecord(metadata) ? metadata : {};
  const isList = typeof kind === 'string' && kind.endsWith('List') && (kind === 'List' || name === undefined);
  if (isList && (items === null || Array.isArray(items))) {
    // Items of a typed list, such as a RoleList, may omit their type.
    const type = kind === 'List' ? {} : { apiVersion, kind: kind.slice(0, -'List'.length) };
    const each = (items ?? []).map((item: unknown) =>
      toObjects(isRecord(item) ? { ...type, ...item } : item),
    );
    return each.includes(undefined) ? undefined : each.flatMap((one) => one ?? []);
  }
  const isWhole = [apiVersion, kind, name].every((part) => typeof part === 'string' && part !== '');
  return isWhole
    ? [
        {
          apiVersion: apiVersion as string,
          kind: kind as string,
          name: name as string,
          ...(typeof namespace === 'string' && { namespace }),
          body: { ...body, metadata: withoutServerMetadata(metadata as object) },
        },
      ]
    : undefined;
}

/** Metadata from `kubectl get -o yaml` that the API server rejects or treats as a failed precondition. */
const SERVER_METADATA: readonly string[] = [
  'uid',
  'resourceVersion',
  'managedFields',
  'creationTimestamp',
  'generation',
  'selfLink',
];

const withoutServerMetadata = (metadata: object): object =>
  Object.fromEntries(Object.entries(metadata).filter(([key]) => !SERVER_METADATA.includes(key)));
