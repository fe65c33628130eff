import { z } from 'zod';
import type { KubernetesObject } from '../../domain/manifest/read-manifest';
import type { JobState } from '../../reconcile/ports/kubernetes-objects';
import { parseResponse } from './kubernetes-response';
import type { ObjectApi } from './object-api';

const RUN = 'quorate/run';

const Job = z.object({
  metadata: z.object({ annotations: z.record(z.string(), z.string()).optional() }),
  status: z
    .object({ conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional() })
    .optional(),
});

export async function runJob(api: ObjectApi, job: KubernetesObject, run: string): Promise<JobState> {
  const { item, collection } = await api.requirePaths(job);
  const found = await api.call(job, { method: 'GET', path: item }, [404]);
  if (found.status !== 404) {
    const { metadata, status } = parseResponse(Job, found.body);
    const is = (type: string): boolean =>
      status?.conditions?.some((one) => one.type === type && one.status === 'True') === true;
    if (metadata.annotations?.[RUN] === run) {
      return is('Complete') ? 'passed' : is('Failed') ? 'failed' : 'running';
    }
    // By default, deleting a Job leaves its pods behind.
    await api.call(job, { method: 'DELETE', path: `${item}?propagationPolicy=Background` }, [404]);
  }
  const body = {
    ...job.body,
    metadata: { ...(job.body['metadata'] as object), annotations: { [RUN]: run } },
  };
  await api.call(job, { method: 'POST', path: collection, type: 'application/json', body }, [409]);
  return 'running';
}
