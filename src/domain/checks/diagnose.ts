/** Turns the results of a check's pods into verdicts, each failure with its likely cause. */
import { KONNECTIVITY_PORTS } from '../konnectivity/konnectivity';
import { NODE_LOCAL_API } from '../konnectivity/node-proxy';
import { CHECK_NAMESPACE, MARKER } from './check-job';
import { quote, type CheckReport, type CheckResult, type Finding } from './check-report';
import type { Probed } from './pod-progress';

/** What a request for logs or an exec returned through the API server. */
export type StreamResult = { readonly output: string } | { readonly error: string };

export interface CheckedWorker extends Probed {
  readonly logs: StreamResult;
  readonly exec: StreamResult;
}

export interface CheckEvidence {
  readonly workers: readonly string[];
  /** The workers whose pods delivered results; at least one. */
  readonly checked: readonly CheckedWorker[];
  /** Why the other worker's pod did not. */
  readonly podFailure: Finding | undefined;
  /** The address behind the kubernetes Service. */
  readonly endpointHost: string | undefined;
  /** The nodes that run a ready CoreDNS pod. */
  readonly dnsNodes: readonly string[];
}

type Verdict = Omit<CheckResult, 'name'>;

const KUBESPAN = 'KubeSpan needs UDP 51820 open on at least one machine of each pair.';
/** The API server's errors repeat its long request to the kubelet. */
const KUBELET_URL = /(?:Get|Post) "https:[^"]{1,1000}": /;
const POLICY = `a NetworkPolicy in the namespace ${CHECK_NAMESPACE}`;

const names = (workers: readonly CheckedWorker[]): string =>
  workers.map(({ worker }) => worker).join(' and ');
const passed = (message: string): Verdict => ({ status: 'passed', message });
const failed = (message: string, cause: string): Verdict => ({ status: 'failed', message, cause });

/** With konnectivity, the kubernetes Service points at a proxy on each node. */
const usesNodeProxy = ({ endpointHost }: CheckEvidence): boolean =>
  Object.values<string | undefined>(NODE_LOCAL_API).includes(endpointHost);

export const hasMarker = (result: StreamResult): boolean =>
  'output' in result && result.output.includes(MARKER);

export function diagnose(evidence: CheckEvidence): CheckReport {
  const checks: CheckResult[] = [
    { name: 'dns', ...diagnoseDns(evidence) },
    { name: 'kubernetes-service', ...diagnoseService(evidence) },
    { name: 'worker-traffic', ...diagnoseTraffic(evidence) },
    { name: 'logs', ...diagnoseStream(evidence, 'logs') },
    { name: 'exec', ...diagnoseStream(evidence, 'exec') },
  ];
  const count = (status: Verdict['status']): number => checks.filter((one) => one.status === status).length;
  return {
    status: count('failed') === 0 && evidence.podFailure === undefined ? 'passed' : 'failed',
    ...(evidence.podFailure ?? {
      message: `${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped.`,
    }),
    workers: [...evidence.workers],
    checks,
  };
}

function diagnoseDns({ checked, dnsNodes }: CheckEvidence): Verdict {
  const failing = checked.filter(({ results }) => results.dns !== 'ok');
  if (failing.length === 0) {
    return passed(`Pods on ${names(checked)} resolve kubernetes.default.`);
  }
  const fail = (cause: string): Verdict =>
    failed(`Pods on ${names(failing)} cannot resolve kubernetes.default.`, cause);
  if (failing.some(({ results }) => results.service !== 'ok')) {
    return fail('CoreDNS needs the kubernetes Service, which is unreachable. Fix that first.');
  }
  if (failing.every(({ results }) => results.dns === 'wrong')) {
    return fail(
      "The DNS server answers, but not with the Service's address. Check CoreDNS's log, its Corefile and the cluster's DNS domain.",
    );
  }
  if (dnsNodes.length === 0) {
    return fail('No CoreDNS pod is ready. Run kubectl -n kube-system describe pods -l k8s-app=kube-dns.');
  }
  return fail(
    failing.some(({ worker }) => !dnsNodes.includes(worker))
      ? `The worker has no ready CoreDNS pod of its own, and does not reach one on another node. Run kubectl -n kube-system get pods -o wide -l k8s-app=kube-dns. Between nodes, ${KUBESPAN}`
      : `CoreDNS is ready on the same worker, so kube-proxy does not forward the kube-dns Service to it, or ${POLICY} blocks port 53.`,
  );
}

function diagnoseService(evidence: CheckEvidence): Verdict {
  const failing = evidence.checked.filter(({ results }) => results.service !== 'ok');
  if (failing.length === 0) {
    return passed(`Pods on ${names(evidence.checked)} reach the API server through the kubernetes Service.`);
  }
  const fail = (cause: string): Verdict =>
    failed(`Pods on ${names(failing)} get no answer from the kubernetes Service.`, cause);
  if (evidence.endpointHost === undefined) {
    return fail(
      'The kubernetes Service has no endpoints. Read the API server log with quorate cluster logs.',
    );
  }
  if (failing.every(({ results }) => results.endpoint === 'ok')) {
    return fail(
      "The kubernetes Service's endpoint answers, but its cluster IP does not. Check kube-proxy, or the CNI that replaces it.",
    );
  }
  return fail(
    usesNodeProxy(evidence)
      ? `The kubernetes Service leads to a proxy on each node, at ${evidence.endpointHost} port ${KONNECTIVITY_PORTS.apiProxy}. Its node-local route is missing, the node's konnectivity-agent pod is not ready, or a firewall or ${POLICY} blocks it.`
      : `The kubernetes Service leads to the control-plane machines, which the pod cannot reach. ${KUBESPAN} Also check for ${POLICY}.`,
  );
}

function diagnoseTraffic({ workers, checked }: CheckEvidence): Verdict {
  const [to, from] = workers;
  if (from === undefined) {
    return { status: 'skipped', message: 'The cluster has only one Ready, schedulable worker.' };
  }
  if (checked.length < workers.length) {
    return { status: 'skipped', message: 'Only one of the two pods ran.' };
  }
  switch (checked[1]?.results.peer) {
    case 'ok':
      return passed(`A pod on ${from} downloads data from a pod on ${to}.`);
    case 'stalled':
      return failed(
        `A pod on ${from} reaches a pod on ${to}, but large responses do not arrive.`,
        "The MTU is too large for the path between the workers. KubeSpan's MTU must be at least 80 bytes below the network's.",
      );
    default:
      return failed(
        `A pod on ${from} cannot reach a pod on ${to}.`,
        `The workers have no path to each other, as is usual behind two different NATs. ${KUBESPAN} If they share a network, check the CNI and look for ${POLICY}.`,
      );
  }
}

function diagnoseStream(evidence: CheckEvidence, kind: 'logs' | 'exec'): Verdict {
  const failing = evidence.checked.filter((worker) => !hasMarker(worker[kind]));
  const [first] = failing;
  if (first === undefined) {
    return passed(`kubectl ${kind} works for pods on ${names(evidence.checked)}.`);
  }
  const result = first[kind];
  const error =
    'error' in result ? quote(result.error.replace(KUBELET_URL, '')) : 'the expected output is missing';
  const fail = (cause: string): Verdict =>
    failed(`kubectl ${kind} fails for pods on ${names(failing)}: ${error}`, cause);
  if (/admission webhook|ValidatingAdmissionPolicy|failed calling webhook/.test(error)) {
    return fail('An admission policy or webhook of the cluster blocks the request.');
  }
  if (/x509|tls:|Unauthorized|Forbidden|provide credentials/.test(error)) {
    return fail(
      "The API server and the kubelet do not accept each other's credentials. Look for pending requests with kubectl get csr, and for an unfinished CA rotation.",
    );
  }
  if ('output' in result || hasMarker(first[kind === 'logs' ? 'exec' : 'logs'])) {
    return fail("The kubelet is reachable, so the worker's container runtime failed or is too slow.");
  }
  return fail(
    usesNodeProxy(evidence)
      ? "The API server reaches kubelets through konnectivity, and the worker's agent is not connected. Check the condition “Konnectivity ready” and the konnectivity-agent pod."
      : 'The API server cannot reach the kubelet on TCP 10250. Open that port or, for a managed control plane, set features.konnectivity to true.',
  );
}
