/** Idempotent calls within one namespace. Nothing is cached, and no call starts after its signal is aborted. */
import {
  ApiException,
  createConfiguration,
  KubeConfig,
  KubernetesObjectApi,
  PatchStrategy,
  ServerConfiguration,
  type RequestContext,
  type V1Preconditions,
  type V1Status,
} from '@kubernetes/client-node';
import { ProviderError } from '../../sdk/infra-provider';
import { throwIfAborted } from '../../sdk/wait';
import { API_VERSIONS, type Kind, type Manifest, type Resource } from './resources';

const TIMEOUT_MS = 30_000;
/** A placeholder for the client's unused positional arguments. */
const _ = undefined;

export class NamespaceClient {
  private readonly api: KubernetesObjectApi;

  /** Without a kubeconfig file, uses KUBECONFIG, ~/.kube/config or the pod's service account. */
  constructor(
    readonly namespace: string,
    kubeconfigFile?: string,
  ) {
    const config = new KubeConfig();
    if (kubeconfigFile === undefined) {
      config.loadFromDefault();
    } else {
      config.loadFromFile(kubeconfigFile);
    }
    const server = config.getCurrentCluster()?.server ?? '';
    if (!server.startsWith('https://')) {
      throw new ProviderError(
        'INVALID_CONFIG',
        'no Kubernetes cluster with HTTPS is configured: set KUBECONFIG',
      );
    }
    const pre = (request: RequestContext): Promise<RequestContext> => {
      request.setSignal(AbortSignal.timeout(TIMEOUT_MS));
      return Promise.resolve(request);
    };
    this.api = new KubernetesObjectApi(
      createConfiguration({
        baseServer: new ServerConfiguration(server, {}),
        authMethods: { default: config },
        promiseMiddleware: [{ pre, post: (response) => Promise.resolve(response) }],
      }),
    );
  }

  get(kind: Kind, name: string, signal: AbortSignal): Promise<Resource | undefined> {
    return call(`get ${kind}`, signal, () =>
      this.api.read<Resource>(this.header(kind, name)).catch(ignore('NotFound', name)),
    );
  }

  async list(kind: Kind, selector: string, signal: AbortSignal): Promise<Resource[]> {
    const { items } = await call(`list ${kind}`, signal, () =>
      this.api.list<Resource>(API_VERSIONS[kind], kind, this.namespace, _, _, _, _, selector),
    );
    return items;
  }

  /** Creates the object unless it already exists. */
  async create(manifest: Manifest, signal: AbortSignal): Promise<void> {
    const { kind, metadata } = manifest;
    const object = { ...manifest, ...this.header(kind, metadata.name, metadata) };
    await call(`create ${kind}`, signal, () =>
      this.api.create(object).catch(ignore('AlreadyExists', metadata.name)),
    );
  }

  async patch(changes: Manifest, signal: AbortSignal): Promise<void> {
    const { kind, metadata } = changes;
    const object = { ...changes, ...this.header(kind, metadata.name, metadata) };
    await call(`patch ${kind}`, signal, () => this.api.patch(object, _, _, _, _, PatchStrategy.MergePatch));
  }

  async delete(
    kind: Kind,
    name: string,
    signal: AbortSignal,
    preconditions?: V1Preconditions,
  ): Promise<void> {
    await call(`delete ${kind}`, signal, () =>
      this.api
        .delete(this.header(kind, name), _, _, _, _, _, { preconditions })
        .catch(ignore('NotFound', name)),
    );
  }

  private header(kind: Kind, name: string, metadata: object = {}) {
    return {
      apiVersion: API_VERSIONS[kind],
      kind,
      metadata: { ...metadata, name, namespace: this.namespace },
    };
  }
}

function statusOf(error: unknown): V1Status {
  if (!(error instanceof ApiException)) {
    return { message: error instanceof Error ? error.message : String(error) };
  }
  try {
    return { ...(JSON.parse(String(error.body)) as object), code: error.code };
  } catch {
    return { code: error.code, message: `HTTP ${error.code}` };
  }
}

/** Ignores an error only if its Status names the object: a proxy or a missing API group returns 404 too. */
const ignore =
  (reason: string, name: string) =>
  (error: unknown): undefined => {
    const status = statusOf(error);
    if (status.reason !== reason || status.details?.name !== name) {
      throw error;
    }
  };

async function call<T>(action: string, signal: AbortSignal, send: () => Promise<T>): Promise<T> {
  throwIfAborted(signal);
  try {
    return await send();
  } catch (error) {
    const { code = 0, message = '', details } = statusOf(error);
    // Omit the message for a Secret, because an admission webhook can quote its content.
    const text = `cannot ${action}: ${action === 'create Secret' && code !== 0 ? `HTTP ${code}` : message}`;
    if (message.includes('exceeded quota')) {
      throw new ProviderError('QUOTA_EXCEEDED', text, { retryAfterSeconds: 60 });
    }
    if (code === 404 && details?.name === undefined) {
      throw new ProviderError('DEPENDENCY', `${text}; check that KubeVirt and CDI are installed`);
    }
    if ([400, 401, 403, 422].includes(code)) {
      throw new ProviderError('INVALID_CONFIG', text);
    }
    throw new ProviderError(code === 429 ? 'RATE_LIMITED' : 'DEPENDENCY', text);
  }
}
