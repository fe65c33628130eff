/** Lists a cluster's local volumes. A cluster without any takes one call. */
import { z } from 'zod';
import { quote } from '../../../domain/checks/check-report';
import { findVolumeNode, type LabelledNode } from '../../../domain/storage/find-volume-node';
import type { LocalVolume } from '../../../domain/storage/local-volumes';
import { callOrThrow } from '../call-or-throw';
import type { KubernetesTarget } from '../kubernetes-call';
import { listItems } from '../list-items';
import { METADATA_ONLY } from '../list-metadata';

/** A preview and the autoscaler wait for the answer, and the autoscaler gives up after 20 seconds. */
export const VOLUMES_TIMEOUT_MS = 10_000;

const Requirements = z
  .array(z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).nullish() }))
  .nullish();
const Terms = z.array(z.object({ matchExpressions: Requirements, matchFields: Requirements }));
const Source = z.object({}).nullish();
const Volume = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    local: Source,
    hostPath: Source,
    csi: Source,
    claimRef: z.object({ namespace: z.string().default(''), name: z.string().default('') }).nullish(),
    nodeAffinity: z
      .object({ required: z.object({ nodeSelectorTerms: Terms.nullish() }).nullish() })
      .nullish(),
  }),
  status: z.object({ phase: z.string().optional() }).optional(),
});
type Volume = z.output<typeof Volume>;
const Node = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()).default({}) }),
});

/** @throws DomainError `unavailable`, also if only a part could be read. */
export async function listLocalVolumes(target: KubernetesTarget, deadline: number): Promise<LocalVolume[]> {
  const getAs = (accept: string) => async (path: string) =>
    (await callOrThrow(target, { method: 'GET', path, accept }, deadline)).body;
  const volumes: Volume[] = [];
  for await (const volume of listItems(getAs('application/json'), '/api/v1/persistentvolumes', Volume)) {
    const { local, hostPath, csi } = volume.spec;
    if ((local ?? hostPath ?? csi) && termsOf(volume).length > 0) {
      volumes.push(volume);
    }
  }
  if (volumes.length === 0) {
    return [];
  }
  const nodes: LabelledNode[] = [];
  for await (const { metadata } of listItems(getAs(METADATA_ONLY), '/api/v1/nodes', Node)) {
    nodes.push(metadata);
  }
  return volumes.flatMap((volume) => {
    const node = findVolumeNode({ source: volume.spec.csi ? 'csi' : 'node', terms: termsOf(volume) }, nodes);
    return node === undefined ? [] : { name: quote(volume.metadata.name), node, claim: claimOf(volume) };
  });
}

const termsOf = ({ spec }: Volume): z.output<typeof Terms> =>
  spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];

/** A volume keeps the reference to a deleted claim. Kubernetes does not validate the names in it. */
function claimOf({ spec: { claimRef }, status }: Volume): string | undefined {
  const isReleased = ['Released', 'Failed'].includes(status?.phase ?? '');
  return claimRef && !isReleased ? quote(`${claimRef.namespace}/${claimRef.name}`) : undefined;
}
