/** Patches workers' Nodes. Annotations record which labels and taints are Quorate's, so that all others stay. */
import { z } from 'zod';
import { providerIdOf } from '../../domain/autoscaling/autoscaler-identity';
import {
  POOL_LABEL,
  printTaint,
  UNINITIALIZED_TAINT,
  type LabelsAndTaints,
} from '../../domain/kubernetes/labels-and-taints';
import { updateTaints } from '../../domain/kubernetes/update-taints';
import type { PoolNode, SyncedNodes, WantedNodes } from '../../domain/planner/model/autoscaling-view';
import { parseResponse, UnexpectedStatus } from './kubernetes-response';
import { listItems } from './list-items';

const SCALE_DOWN_DISABLED = 'cluster-autoscaler.kubernetes.io/scale-down-disabled';
/** Marks our own use of that annotation, so that a tenant's is never removed. */
const PROTECTED = 'quorate.dev/scale-down-disabled';
const OWNED_LABELS = 'quorate.dev/owned-labels';
const OWNED_TAINTS = 'quorate.dev/owned-taints';
const WRITTEN_TAINTS = 'quorate.dev/written-taints';
const MAX_ID_LENGTH = 512;
/** A Node that has just registered is written by several controllers at once. */
const ATTEMPTS = 4;

const texts = z.record(z.string(), z.string()).default({});
const Node = z.object({
  metadata: z.object({
    name: z.string(),
    resourceVersion: z.string().optional(),
    labels: texts,
    annotations: texts,
  }),
  spec: z
    .object({
      providerID: z.string().optional(),
      taints: z
        .array(z.looseObject({ key: z.string(), value: z.string().optional(), effect: z.string() }))
        .nullish(),
    })
    .default({}),
});
type Node = z.output<typeof Node>;

export interface NodeApi {
  readonly get: (path: string) => Promise<string>;
  readonly patch: (name: string, body: object) => Promise<void>;
}

/** A Node that refuses its patch does not keep the others from theirs. */
export async function syncPoolNodes(api: NodeApi, wanted: WantedNodes): Promise<SyncedNodes> {
  const byName = new Map(wanted.nodes.map((node) => [node.name, node]));
  const found: Node[] = [];
  for await (const node of listItems(api.get, '/api/v1/nodes', Node)) {
    const isOurs = byName.has(node.metadata.name) || node.metadata.annotations[PROTECTED] !== undefined;
    found.push(...(isOurs ? [node] : []));
  }
  const failures: unknown[] = [];
  for (const node of found) {
    await update(api, node, byName.get(node.metadata.name), wanted).catch((error: unknown) =>
      failures.push(error),
    );
  }
  if (failures.length > 0) {
    throw failures[0];
  }
  return readIds(found, byName);
}

async function update(
  api: NodeApi,
  listed: Node,
  own: PoolNode | undefined,
  wanted: WantedNodes,
): Promise<void> {
  const { name } = listed.metadata;
  let node = listed;
  for (let attempt = 1; ; attempt += 1) {
    const body = patchOf(node, own, wanted);
    try {
      await (body && api.patch(name, body));
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !(error instanceof UnexpectedStatus && error.status === 409)) {
        throw error;
      }
      node = parseResponse(Node, await api.get(`/api/v1/nodes/${encodeURIComponent(name)}`));
    }
  }
}

type Changes = Record<string, string | null>;

const changesOf = (current: Readonly<Record<string, string>>, wanted: Changes): Changes =>
  Object.fromEntries(
    Object.entries(wanted).filter(
      ([key, value]) => (Object.hasOwn(current, key) ? current[key] : null) !== value,
    ),
  );

const keysIn = (annotation: string | undefined): string[] | undefined =>
  annotation?.split(',').filter(Boolean);

/** The provider ID comes in the same patch as the labels, or the autoscaler would take the Node for one that no pod fits. */
function patchOf(
  node: Node,
  own: PoolNode | undefined,
  { pools, taintKeys }: WantedNodes,
): object | undefined {
  const { resourceVersion, labels: has, annotations: notes } = node.metadata;
  const pool = own && pools[own.pool];
  const former = Object.fromEntries((keysIn(notes[OWNED_LABELS]) ?? []).map((key) => [key, null]));
  const labels = changesOf(has, pool ? { ...former, ...pool.labels } : {});
  const annotations = changesOf(notes, { ...protectionOf(notes, own), ...(pool && ownershipOf(pool)) });
  const taints =
    pool &&
    updateTaints(
      node.spec.taints ?? [],
      { keys: keysIn(notes[OWNED_TAINTS]), taints: keysIn(notes[WRITTEN_TAINTS]) },
      { wanted: pool.taints, newerKeys: own.newerTaintKeys ?? [], formerKeys: taintKeys },
    );
  const providerID = node.spec.providerID || awaitsCloud(node) ? undefined : own?.providerId;
  const spec = { ...(taints && { taints }), ...(providerID !== undefined && { providerID }) };
  // A patch replaces the whole list of taints, so it must not cross another write.
  return [labels, annotations, spec].every((part) => Object.keys(part).length === 0)
    ? undefined
    : { metadata: { ...(taints && { resourceVersion }), labels, annotations }, spec };
}

function protectionOf(annotations: Node['metadata']['annotations'], own: PoolNode | undefined): Changes {
  const value = own?.isProtected === true ? 'true' : null;
  const isDue =
    value === null ? annotations[PROTECTED] !== undefined : annotations[SCALE_DOWN_DISABLED] !== value;
  return isDue ? { [SCALE_DOWN_DISABLED]: value, [PROTECTED]: value } : {};
}

const ownershipOf = ({ labels, taints }: LabelsAndTaints): Changes => ({
  [OWNED_LABELS]: Object.keys(labels)
    .filter((key) => key !== POOL_LABEL)
    .sort()
    .join(),
  [OWNED_TAINTS]: taints
    .map(({ key }) => key)
    .sort()
    .join(),
  [WRITTEN_TAINTS]: taints.length === 0 ? null : taints.map(printTaint).sort().join(),
});

/** Its cloud controller would fail on an ID of ours, and Kubernetes lets nobody change one. */
const awaitsCloud = ({ spec }: Node): boolean =>
  spec.taints?.some(({ key }) => key === UNINITIALIZED_TAINT) === true;

/** A kubelet can choose its Node's ID, so one that could name another machine is not used. */
function readIds(found: readonly Node[], wanted: ReadonlyMap<string, PoolNode>): SyncedNodes {
  const scaled = found.filter(({ metadata }) => wanted.get(metadata.name)?.providerId !== undefined);
  const foreign = scaled.flatMap(({ metadata: { name }, spec: { providerID: id } }) =>
    id && id !== wanted.get(name)?.providerId ? [[name, id] as const] : [],
  );
  const isUsable = ([name, id]: readonly [string, string]): boolean =>
    id.length <= MAX_ID_LENGTH &&
    !id.startsWith(providerIdOf('')) &&
    !foreign.some((other) => other[0] !== name && other[1] === id);
  return {
    foreignIds: Object.fromEntries(foreign.filter(isUsable)),
    conflicts: foreign.filter((one) => !isUsable(one)).map(([name]) => name),
    ...(scaled.some((node) => !node.spec.providerID && awaitsCloud(node)) && { awaitsIds: true }),
  };
}
