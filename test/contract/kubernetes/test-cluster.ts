import { readManifest, type KubernetesObject } from '../../../src/domain/manifest/read-manifest';
import {
  callKubernetes,
  type KubernetesTarget,
} from '../../../src/infrastructure/kubernetes/kubernetes-call';
import { KubernetesNodes } from '../../../src/infrastructure/kubernetes/kubernetes-nodes';
import { RestKubernetesObjects } from '../../../src/infrastructure/kubernetes/rest-kubernetes-objects';
import { ClientIdentities } from '../../../src/infrastructure/talos/connection/client-identities';
import { splitEndpoint } from '../../../src/platform/network/machine-dialer';
import type { ConfiguredTarget } from '../../../src/reconcile/ports/talos-machines';
import { fieldAt } from '../../../src/simulator/kubernetes/kube-object';
import {
  startRealApiServer,
  type RealApiServer,
  type RealApiServerOptions,
} from '../../support/real-kubernetes';

/** The first run also installs the binaries. */
export const START_TIMEOUT_MS = 600_000;
export const MODES = ['full', 'one-time'] as const;
export const CONTAINERS = 'containers: [{name: app, image: app}]';

/** One YAML document: `doc('apps/v1 Deployment shop/web', 'spec: ...')`. */
export function doc(id: string, body = '', metadata = ''): string {
  const [apiVersion, kind, path = ''] = id.split(' ');
  const [name, namespace] = path.split('/').reverse();
  const scope = namespace === undefined ? '' : `namespace: "${namespace}", `;
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, ${scope}${metadata}}\n${body}\n`;
}

export function objectsOf(manifest: string): readonly KubernetesObject[] {
  const { objects, faults } = readManifest(manifest);
  expect(faults).toEqual([]);
  return objects;
}

/** A real API server and the adapters under test. */
export class TestCluster {
  private readonly identities = new ClientIdentities(() => new Date());
  private running: RealApiServer | undefined;
  readonly nodes = new KubernetesNodes(this.identities);
  readonly objects = new RestKubernetesObjects(this.identities);

  async start(options: RealApiServerOptions = {}): Promise<void> {
    this.running = await startRealApiServer(options);
  }

  async stop(): Promise<void> {
    await this.running?.stop();
    this.running = undefined;
  }

  get server(): RealApiServer {
    if (this.running === undefined) {
      throw new Error('the API server is not running');
    }
    return this.running;
  }

  get via(): ConfiguredTarget {
    const { endpoint, secrets } = this.server;
    return { talosEndpoint: endpoint, kubernetesEndpoint: endpoint, role: 'control-plane', secrets };
  }

  async target(): Promise<KubernetesTarget> {
    const { endpoint, secrets } = this.server;
    return { ...splitEndpoint(endpoint), identity: await this.identities.kubernetesAdmin(secrets) };
  }

  apply(manifest: string, mode: (typeof MODES)[number] = 'full'): Promise<void> {
    return this.objects.apply(this.via, objectsOf(manifest), mode);
  }

  /** Undefined if the object or the field is missing. */
  async get(path: string, field = 'metadata.name'): Promise<unknown> {
    return fieldAt(await this.server.admin.call('GET', path), field);
  }

  async text(path: string): Promise<string> {
    return (await callKubernetes(await this.target(), { method: 'GET', path }, Date.now() + 30_000)).body;
  }

  /** Denies matching requests with the result of a CEL expression. The policy takes about a second to apply. */
  deny(name: string, resource: string, message = "'denied'"): Promise<void> {
    const type = 'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy';
    const rule = `{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [${resource}], resourceNames: [${name}]}`;
    const validation = `{expression: "false", messageExpression: "${message}"}`;
    return this.apply(
      doc(
        `${type} ${name}`,
        `spec: {matchConstraints: {resourceRules: [${rule}]}, validations: [${validation}]}`,
      ) + doc(`${type}Binding ${name}`, `spec: {policyName: ${name}, validationActions: [Deny]}`),
    );
  }
}
