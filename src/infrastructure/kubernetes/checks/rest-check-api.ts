import type { z } from 'zod';
import {
  CHECK_LABEL,
  CHECK_NAMESPACE,
  CheckSettings,
  CONTAINERS,
  MARKER,
  type CheckJob,
} from '../../../domain/checks/check-job';
import { quote } from '../../../domain/checks/check-report';
import type { CheckNode } from '../../../domain/checks/choose-workers';
import type { StreamResult } from '../../../domain/checks/diagnose';
import { DomainError } from '../../../domain/shared/errors';
import { CheckApis, type CheckApi } from '../../../modules/checks/check-api';
import type { ControlPlane } from '../../../modules/monitoring/control-planes';
import { splitEndpoint } from '../../../platform/network/machine-dialer';
import type { ControlPlaneCredentials } from '../../monitoring/control-plane-credentials';
import { execInPod } from '../exec-in-pod';
import {
  callKubernetes,
  type KubernetesCall,
  type KubernetesResponse,
  type KubernetesTarget,
} from '../kubernetes-call';
import { failureMessage, isSuccess, parseResponse } from '../kubernetes-response';
import { listItems } from '../list-items';
import { Events, Job, Node, Pods, ReadyEndpoints } from './check-objects';

/** The limit for all calls of one request. Proxies in front of the server often end a request after 30 s. */
const REQUEST_MS = 22_000;
const CONNECT_MS = 10_000;
const JOBS = `/apis/batch/v1/namespaces/${CHECK_NAMESPACE}/jobs`;
const CORE = `/api/v1/namespaces/${CHECK_NAMESPACE}`;

const unavailable = (why: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'COMPONENT_UNAVAILABLE', `the Kubernetes API ${why}`, { cause });
const query = (fields: Record<string, string>): string => new URLSearchParams(fields).toString();

export class RestCheckApis extends CheckApis {
  constructor(private readonly credentials: ControlPlaneCredentials) {
    super();
  }

  async open(plane: ControlPlane): Promise<CheckApi> {
    const start = Date.now();
    const ready = plane.machines.map(async ({ kubernetesEndpoint }) => {
      const { kubernetes: identity } = await this.credentials.of(plane);
      const target = { ...splitEndpoint(kubernetesEndpoint), identity };
      const { status } = await callKubernetes(target, { method: 'GET', path: '/readyz' }, start + CONNECT_MS);
      if (!isSuccess(status)) {
        throw new Error(`/readyz returned HTTP ${status}`);
      }
      return target;
    });
    const target = await Promise.any(ready).catch((cause: unknown) => {
      throw unavailable('is not ready on any control-plane machine', cause);
    });
    return new RestCheckApi(target, start + REQUEST_MS);
  }
}

export class RestCheckApi implements CheckApi {
  constructor(
    private readonly target: KubernetesTarget,
    private readonly deadline: number,
  ) {}

  async nodes(): Promise<readonly CheckNode[]> {
    const get = async (path: string): Promise<string> => {
      const answer = await this.send({ method: 'GET', path });
      if (!isSuccess(answer.status)) {
        throw refusal(answer);
      }
      return answer.body;
    };
    const nodes: CheckNode[] = [];
    try {
      for await (const node of listItems(get, '/api/v1/nodes', Node)) {
        nodes.push(node);
      }
    } catch (error) {
      // Clients would get this code as an internal error of Quorate.
      const isInternal = error instanceof DomainError && error.code === 'KUBERNETES_UNAVAILABLE';
      throw isInternal ? unavailable('did not list the Nodes', error) : error;
    }
    return nodes;
  }

  async serviceEndpoint(): Promise<CheckSettings['endpoint']> {
    const [first] = await this.endpoints('default', 'kubernetes');
    return CheckSettings.shape.endpoint.safeParse(first).data;
  }

  async dnsNodes(): Promise<readonly string[]> {
    return (await this.endpoints('kube-system', 'kube-dns')).map(({ nodeName }) => nodeName);
  }

  async create({ body }: CheckJob): Promise<string | undefined> {
    const answer = await this.send({ method: 'POST', path: JOBS, type: 'application/json', body });
    if (isSuccess(answer.status) || answer.status === 409) {
      return undefined;
    }
    const reason = failureMessage(answer);
    if ([400, 403, 422].includes(answer.status) || reason.includes('webhook')) {
      return reason;
    }
    throw refusal(answer);
  }

  async observe(job: string): ReturnType<CheckApi['observe']> {
    const answer = await this.send({ method: 'GET', path: `${JOBS}/${job}` });
    const found = answer.status === 404 ? undefined : parse(Job, answer);
    if (found?.settings === undefined) {
      return undefined;
    }
    const labelSelector = `batch.kubernetes.io/job-name=${job}`;
    const [pod] = await this.read(Pods, `${CORE}/pods?${query({ labelSelector })}`);
    const fieldSelector = `type=Warning,involvedObject.name=${pod?.name ?? job}`;
    const hasStarted = pod?.server?.state === 'running' && pod.probe?.state !== 'waiting';
    const warnings = hasStarted ? [] : await this.read(Events, `${CORE}/events?${query({ fieldSelector })}`);
    return { settings: found.settings, hasFailed: found.hasFailed, pod, warning: warnings.at(-1) };
  }

  logs(pod: string): Promise<StreamResult> {
    const path = `${CORE}/pods/${pod}/log?${query({ container: CONTAINERS.server, limitBytes: '1024' })}`;
    return callKubernetes(this.target, { method: 'GET', path, accept: '*/*' }, this.deadline).then(
      (answer) => (isSuccess(answer.status) ? { output: answer.body } : { error: failureMessage(answer) }),
      streamFailure,
    );
  }

  exec(pod: string): Promise<StreamResult> {
    const path = `${CORE}/pods/${pod}/exec?container=${CONTAINERS.server}&stdout=true&command=/bin/echo&command=${MARKER}`;
    return execInPod(this.target, path, this.deadline).then((output) => ({ output }), streamFailure);
  }

  /** Deletes the pods too, instead of waiting for the garbage collector. */
  async delete(id: string): Promise<void> {
    const selection = query({ labelSelector: `${CHECK_LABEL}=${id}`, propagationPolicy: 'Background' });
    for (const collection of [JOBS, `${CORE}/pods`]) {
      const answer = await this.send({ method: 'DELETE', path: `${collection}?${selection}` });
      if (!isSuccess(answer.status)) {
        throw refusal(answer);
      }
    }
  }

  private endpoints(namespace: string, service: string): Promise<z.output<typeof ReadyEndpoints>> {
    const selection = query({ labelSelector: `kubernetes.io/service-name=${service}` });
    return this.read(
      ReadyEndpoints,
      `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?${selection}`,
    );
  }

  private async read<T extends z.ZodType>(shape: T, path: string): Promise<z.output<T>> {
    return parse(shape, await this.send({ method: 'GET', path }));
  }

  private send(call: KubernetesCall): Promise<KubernetesResponse> {
    return callKubernetes(this.target, call, this.deadline).catch((cause: unknown) => {
      throw unavailable('did not answer', cause);
    });
  }
}

const streamFailure = (error: unknown): StreamResult => ({ error: (error as Error).message });

const refusal = (answer: KubernetesResponse): DomainError =>
  unavailable(`returned an error: ${quote(failureMessage(answer))}`);

function parse<T extends z.ZodType>(shape: T, answer: KubernetesResponse): z.output<T> {
  if (!isSuccess(answer.status)) {
    throw refusal(answer);
  }
  return parseResponse(shape, answer.body);
}
