/** The steps of a check. Each observes the cluster again, so any server replica can take the next one. */
import { attemptSeconds, checkJob, jobName, type CheckSettings } from '../../domain/checks/check-job';
import { notRun, running, type CheckReport, type Finding } from '../../domain/checks/check-report';
import { chooseWorkers } from '../../domain/checks/choose-workers';
import { diagnose, hasMarker } from '../../domain/checks/diagnose';
import { notAdmitted, podProgress, type PodProgress } from '../../domain/checks/pod-progress';
import { DomainError } from '../../domain/shared/errors';
import type { CheckApi } from './check-api';

export interface CheckRun {
  readonly api: CheckApi;
  readonly id: string;
  /** The Node names of the control-plane machines. */
  readonly controlPlane: readonly string[];
  readonly now: number;
}

export async function beginCheck(
  { api, id, controlPlane, now }: CheckRun,
  { image, timeoutSeconds }: Pick<CheckSettings, 'image' | 'timeoutSeconds'>,
): Promise<CheckReport> {
  const chosen = chooseWorkers(await api.nodes(), controlPlane);
  if (!('workers' in chosen)) {
    return notRun([], chosen);
  }
  const workers = [...chosen.workers];
  const deadline = now + timeoutSeconds * 1000;
  const settings = { image, timeoutSeconds, deadline, workers, endpoint: await api.serviceEndpoint() };
  const refusal = await api.create(checkJob(id, settings, now));
  return refusal === undefined
    ? running(workers, `Starting a pod on ${workers[0]}.`)
    : notRun(workers, notAdmitted(refusal));
}

export async function continueCheck(run: CheckRun): Promise<CheckReport> {
  const { api, id, controlPlane, now } = run;
  const [first, second] = await Promise.all([api.observe(jobName(id, 0)), api.observe(jobName(id, 1))]);
  // The tenant can edit the settings, so the workers are checked again.
  if (first === undefined || first.settings.workers.some((name) => controlPlane.includes(name))) {
    throw new DomainError('not-found', 'CHECK_NOT_FOUND', `the cluster has no check ${id}`);
  }
  const { settings, pod } = first;
  const { workers, deadline } = settings;
  const pods = workers.map((worker, at) => podProgress(worker, [first, second][at], now >= deadline));
  if (pods[0]?.kind === 'failed') {
    return notRun(workers, findingOf(pods[0]));
  }
  const peerIp = pod?.server?.state === 'running' ? pod.ip : undefined;
  if (pods[1]?.kind === 'pending' && second === undefined && peerIp !== undefined) {
    const refusal = await api.create(checkJob(id, settings, now, peerIp));
    if (refusal !== undefined) {
      pods[1] = { kind: 'failed', ...notAdmitted(refusal) };
    }
  }
  const pending = pods.find((one) => one.kind === 'pending');
  return pending?.kind === 'pending' ? running(workers, pending.message) : finishCheck(run, settings, pods);
}

async function finishCheck(
  { api, now }: CheckRun,
  settings: CheckSettings,
  pods: readonly PodProgress[],
): Promise<CheckReport> {
  const { workers, deadline, endpoint } = settings;
  const dnsNodes = await api.dnsNodes();
  const checked = await Promise.all(
    pods
      .filter((one) => one.kind === 'probed')
      .map(async (one) => {
        const [logs, exec] = await Promise.all([api.logs(one.pod), api.exec(one.pod)]);
        return { ...one, logs, exec };
      }),
  );
  // Like the pods' own probes, logs and exec get several attempts.
  const retryUntil = Math.max(...checked.map((one) => one.finishedAt)) + 4000 * attemptSeconds(settings);
  const works = checked.every(({ logs, exec }) => hasMarker(logs) && hasMarker(exec));
  if (!works && now < Math.min(deadline, retryUntil)) {
    return running(workers, 'Retrying logs and exec.');
  }
  const failure = pods.find((one) => one.kind === 'failed');
  const podFailure = failure?.kind === 'failed' ? findingOf(failure) : undefined;
  return diagnose({ workers, checked, podFailure, endpointHost: endpoint?.host, dnsNodes });
}

const findingOf = ({ message, cause }: Finding): Finding => ({
  message,
  ...(cause !== undefined && { cause }),
});
