import { api, type Schemas, unwrap } from './client';
import type { ClusterRef } from './cluster';
import { asProblem } from './problem';

export type ClusterCheck = Schemas['ClusterCheck'];

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/checks';
const POLL_MS = 2000;
/** The server ends a check at its time limit. Errors are retried until this much later. */
const GRACE_MS = 60_000;

/** Runs a check until it ends or the signal is aborted, and then deletes its pods. */
export async function runCheck(
  { tenant, cluster }: ClusterRef,
  body: { readonly image?: string; readonly timeoutSeconds: number },
  onProgress: (message: string) => void,
  signal: AbortSignal,
): Promise<ClusterCheck> {
  let report = await unwrap(api.POST(PATH, { params: { path: { tenant, cluster } }, body }));
  if (report.status !== 'running') {
    return report;
  }
  const params = { path: { tenant, cluster, check: report.id } };
  const deadline = Date.now() + body.timeoutSeconds * 1000 + GRACE_MS;
  try {
    while (report.status === 'running' && !signal.aborted) {
      onProgress(report.message);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      try {
        report = await unwrap(api.POST(`${PATH}/{check}:advance`, { params, body: {} }));
      } catch (error) {
        const { problem, message } = asProblem(error);
        if (problem.retryable !== true || Date.now() > deadline) {
          throw error;
        }
        report = { ...report, message: `Retrying: ${message}` };
      }
    }
    return report;
  } finally {
    // If this fails, Kubernetes deletes the pods after the time limit.
    await api.DELETE(`${PATH}/{check}`, { params }).catch(() => undefined);
  }
}
