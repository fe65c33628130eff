/** The Kubernetes API server of one simulated control-plane machine, good enough for a real `kubectl`. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { listenOn } from '../../platform/plumbing/sockets';
import { EtcdUnavailableError, type EtcdStore } from '../etcd/etcd-store';
import { authenticate } from './authenticate';
import { discoveryDocument, versionDocument } from './discovery-documents';
import { handleResource } from './handle-resource';
import type { KubeObject } from './kube-object';
import { sendJson, sendText, type KubeCall } from './kube-call';
import { openApiDocument } from './openapi-documents';
import { parseRequestPath } from './parse-request-path';
import { Registry } from './registry';
import { resourceKind } from './resource-kinds';
import { seedCluster } from './seed-cluster';
import type { KeyPairPem } from '../pki/certificates';
import { issueServingCertificate } from '../pki/kubernetes-certificates';
import { StatusError } from './status-error';
import { RequestMetrics } from './request-metrics';

export interface KubernetesApiOptions {
  readonly host: string;
  /** 0 picks a free port; see `KubernetesApi.port`. */
  readonly port: number;
  readonly store: EtcdStore;
  /** The version without the `v` prefix. */
  readonly kubernetesVersion: string;
  readonly caCertPem: string;
  /** An ECDSA P-256 key, in PKCS#8 or SEC1. */
  readonly caKeyPem: string;
  /** Further CAs for client certificates, in PEM. */
  readonly acceptedCas?: readonly string[];
  readonly manifests: readonly KubeObject[];
  /** Certificate names in addition to the standard ones. */
  readonly certSans: readonly string[];
  /** Given the server's own certificate, returns the certificates and key to serve in its place, as one PEM text. */
  readonly chainFor?: (own: KeyPairPem) => string | undefined;
  /** A warning header for every response; kubectl and helm print it. */
  readonly warning?: string;
}

export interface KubernetesApi {
  readonly port: number;
  close(): Promise<void>;
}

const HEALTH_PATHS: readonly string[] = ['/healthz', '/livez', '/readyz'];

type Served = KubernetesApiOptions & { readonly metrics: RequestMetrics };

function statusOf(error: unknown): StatusError {
  if (error instanceof StatusError) {
    return error;
  }
  if (error instanceof EtcdUnavailableError) {
    return new StatusError('InternalError', error.message);
  }
  return new StatusError('InternalError', `Internal error occurred: ${String(error)}`);
}

/** /livez checks only that the process responds; /readyz and /healthz also check etcd. */
async function sendHealth(response: ServerResponse, path: string, registry: Registry): Promise<void> {
  try {
    if (path !== '/livez') {
      await registry.get(resourceKind('namespaces'), undefined, 'default');
    }
    sendText(response, 200, 'ok');
  } catch {
    sendText(response, 500, `[+]ping ok\n[-]etcd failed: reason withheld\n${path.slice(1)} check failed\n`);
  }
}

async function answer(call: KubeCall, registry: Registry, options: Served): Promise<void> {
  const path = call.url.pathname;
  if (path === '/metrics') {
    sendText(call.response, 200, await options.metrics.text());
    return;
  }
  if (HEALTH_PATHS.includes(path)) {
    return sendHealth(call.response, path, registry);
  }
  const version = /^\/version\/?$/.test(path) ? versionDocument(options.kubernetesVersion) : undefined;
  const document = version ?? discoveryDocument(path) ?? openApiDocument(path);
  if (document !== undefined) {
    sendJson(call.response, 200, document);
    return;
  }
  const target = parseRequestPath(path);
  if (target === undefined) {
    throw new StatusError('NotFound', 'the server could not find the requested resource');
  }
  return handleResource(call, target, registry);
}

async function handle(
  request: IncomingMessage,
  response: ServerResponse,
  registry: Registry,
  options: Served,
): Promise<void> {
  options.metrics.observe(request, response);
  try {
    const user = authenticate(request);
    if (options.warning !== undefined) {
      response.setHeader('warning', `299 - ${JSON.stringify(options.warning.replace(/[^ -~]+/g, ' '))}`);
    }
    const url = new URL(request.url ?? '/', 'https://kubernetes');
    await answer({ request, response, url, user }, registry, options);
  } catch (error) {
    const status = statusOf(error);
    if (response.headersSent) {
      response.destroy();
    } else {
      sendJson(response, status.code, status.body());
    }
  }
}

export async function startKubernetesApi(options: KubernetesApiOptions): Promise<KubernetesApi> {
  const registry = new Registry(options.store);
  const ca = { certPem: options.caCertPem, keyPem: options.caKeyPem };
  const serving = await issueServingCertificate(ca, [options.host, ...options.certSans]);
  const chain = options.chainFor?.(serving);
  const tls = {
    cert: chain ?? serving.certPem,
    key: chain ?? serving.keyPem,
    ca: [options.caCertPem, ...(options.acceptedCas ?? [])],
    requestCert: true,
    rejectUnauthorized: false, // an unauthenticated client gets 401 and a Status, as from the real server, and not a broken handshake
    minVersion: 'TLSv1.2' as const,
  };
  const served = { ...options, metrics: new RequestMetrics() };
  const server = createServer(tls, (request, response) => {
    void handle(request, response, registry, served);
  });
  // kube-apiserver closes an idle connection after 90 seconds, and Node.js after 5.
  server.keepAliveTimeout = 90_000;
  const port = await listenOn(server, { host: options.host, port: options.port });
  const closing = new AbortController();
  const seeded = seedCluster(registry, options.manifests, closing.signal);
  return {
    port,
    async close() {
      closing.abort();
      await seeded;
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      await closed;
    },
  };
}
