/** Decides whether a check's pod has delivered its results, is still starting, or cannot run. */
import { CHECK_NAMESPACE } from './check-job';
import { quote, type Finding } from './check-report';
import { parseProbeResults, type ProbeResults } from './probe-script';

export interface Reason {
  readonly reason: string;
  readonly message: string;
}

export interface ContainerState extends Reason {
  readonly state: 'waiting' | 'running' | 'terminated';
  readonly finishedAt?: number | undefined;
}

export interface CheckPod {
  readonly name: string;
  readonly ip: string | undefined;
  /** Set if the kubelet rejected or evicted the pod. */
  readonly failure: Reason | undefined;
  readonly server: ContainerState | undefined;
  readonly probe: ContainerState | undefined;
}

export interface ObservedJob {
  readonly hasFailed: boolean;
  readonly pod: CheckPod | undefined;
  /** The latest warning event of the pod, or of the Job while it has no pod. */
  readonly warning: Reason | undefined;
}

export interface Probed {
  readonly worker: string;
  readonly pod: string;
  readonly results: ProbeResults;
  readonly finishedAt: number;
}

export type PodProgress =
  | ({ readonly kind: 'probed' } & Probed)
  | ({ readonly kind: 'pending' | 'failed' } & Finding);

const PULL_FAILURES = ['ErrImagePull', 'ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull'];
/** Admission errors that clear by themselves in a new cluster. */
const TRANSIENT_REFUSAL = /error looking up service account|status unknown for quota|not yet ready/;
const NEEDS_BUSYBOX =
  'The image must be BusyBox, with its applets in /bin, for the architecture of the worker.';

const describe = ({ reason, message }: Reason): string => quote(message === '' ? reason : message);

export const notAdmitted = (reason: string): Finding => ({
  message: `The cluster did not admit the check's pod: ${quote(reason)}`,
  cause: `An admission policy, a webhook or a quota applies to the namespace ${CHECK_NAMESPACE}. Allow the pod there.`,
});

export function podProgress(worker: string, job: ObservedJob | undefined, isOverdue: boolean): PodProgress {
  const failure = job && findFailure(worker, job);
  if (failure !== undefined) {
    return { kind: 'failed', ...failure };
  }
  const pod = job?.pod;
  if (pod?.probe?.state === 'terminated' && pod.server?.state === 'running') {
    const { message, finishedAt = 0 } = pod.probe;
    const results = parseProbeResults(message);
    return results.dns === undefined || results.service === undefined
      ? {
          kind: 'failed',
          message: `The pod on ${worker} ended without results: ${describe(pod.probe)}`,
          cause: NEEDS_BUSYBOX,
        }
      : { kind: 'probed', worker, pod: pod.name, results, finishedAt };
  }
  if (isOverdue) {
    return { kind: 'failed', ...explainDelay(worker, job) };
  }
  const warning = job?.warning === undefined ? '' : ` Last warning: ${describe(job.warning)}`;
  const activity = pod?.probe?.state === 'running' ? 'Probing the network from' : 'Starting a pod on';
  return { kind: 'pending', message: `${activity} ${worker}.${warning}` };
}

function findFailure(worker: string, { pod, warning, hasFailed }: ObservedJob): Finding | undefined {
  if (pod === undefined) {
    if (hasFailed) {
      return {
        message: `The pod on ${worker} was deleted before its results were read.`,
        cause: 'The time limit passed, or the pod was evicted. Run the check again.',
      };
    }
    const { reason = '', message = '' } = warning ?? {};
    const isRefused = reason === 'FailedCreate' && /forbidden|denied/.test(message);
    return isRefused && !TRANSIENT_REFUSAL.test(message) ? notAdmitted(message) : undefined;
  }
  if (pod.failure !== undefined) {
    return {
      message: `The kubelet of ${worker} rejected or evicted the pod: ${describe(pod.failure)}`,
      cause: `The worker lacks resources or is shutting down. Run kubectl describe node ${worker}.`,
    };
  }
  const pull = [pod.server, pod.probe].find((container) => PULL_FAILURES.includes(container?.reason ?? ''));
  if (pull !== undefined) {
    return {
      message: `${worker} cannot pull the image: ${describe(pull)}`,
      cause: /lookup .*(?:no such host|misbehaving|timeout|refused)/.test(pull.message.slice(0, 2000))
        ? "The worker cannot resolve the registry's name. Check the name and the worker's DNS resolver, which must be outside the cluster's pod and Service subnets."
        : 'The image does not exist, or the worker cannot reach its registry. Configure a registry mirror, or choose another BusyBox image with --image.',
    };
  }
  return pod.server?.state === 'terminated'
    ? { message: `The pod on ${worker} could not run: ${describe(pod.server)}`, cause: NEEDS_BUSYBOX }
    : undefined;
}

function explainDelay(worker: string, job: ObservedJob | undefined): Finding {
  const { pod, warning } = job ?? {};
  if (job !== undefined && pod === undefined) {
    return warning?.reason === 'FailedCreate'
      ? notAdmitted(warning.message)
      : {
          message: `No pod was created for ${worker} within the time limit.`,
          cause: 'kube-controller-manager is not running Jobs. Read its log with quorate cluster logs.',
        };
  }
  const latest = warning ?? (pod?.probe?.state === 'waiting' ? pod.probe : undefined);
  return {
    message: `The pod on ${worker} did not finish within the time limit${latest === undefined ? '.' : `: ${describe(latest)}`}`,
    cause: ['FailedCreatePodSandBox', 'NetworkNotReady'].includes(warning?.reason ?? '')
      ? "The worker cannot set up the pod's sandbox or network. Check the CNI's pod on that worker."
      : 'The worker or its image download is slow, or its kubelet has stopped. Try again with a longer --timeout.',
  };
}
