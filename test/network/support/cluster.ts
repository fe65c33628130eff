/** A managed cluster with one control-plane machine and one or two workers, as its tenant uses it. */
import { createPublicKey, verify, type JsonWebKey } from 'node:crypto';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { ClusterCheck, Machine } from '../../../src/cli/api/api-types';
import type { ConditionDraft } from '../../../src/domain/shared/condition';
import { callSimulator } from './cloud';
import { Host, run, sh, SUPPORT } from './hosts';
import type { Platform } from './platform';

const TALOS = 'v1.13.9';
export const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

export class Cluster {
  readonly workerId = randomUUID();
  readonly controlPlane: Host;
  readonly worker: Host;
  /** The second worker, which joins last. Its host exists only if a test needs it. */
  readonly neighbour: Host;
  private readonly workerIds: string[] = [this.workerId];
  private features: object = {};
  private readonly kubeconfig: string;

  constructor(
    readonly name: string,
    index: number,
    private readonly platform: () => Platform,
  ) {
    this.controlPlane = new Host(`${name}-control-plane`, 3 * index);
    this.worker = new Host(`${name}-worker`, 3 * index + 1);
    this.neighbour = new Host(`${name}-neighbour`, 3 * index + 2);
    this.kubeconfig = `/run/tmp/${name}.kubeconfig`;
  }

  bootWorker(...joinFlags: string[]): Promise<void> {
    return this.boot(this.worker, this.workerId, joinFlags);
  }

  async addNeighbour(): Promise<void> {
    const machineId = randomUUID();
    await this.boot(this.neighbour, machineId, []);
    this.workerIds.push(machineId);
    await this.sync(this.features);
  }

  private async boot(host: Host, machineId: string, joinFlags: readonly string[]): Promise<void> {
    const kernelArgs = (await this.platform().cli('machine', 'join', '--print', 'kernel-args', ...joinFlags))
      .trim()
      .split(' ');
    const body = {
      machineId,
      talosVersion: TALOS,
      cpus: 3,
      kernelArgs,
      network: { addresses: [`${host.address}/30`] },
    };
    expect(await callSimulator(host, 'PUT', '/machines/worker', JSON.stringify(body))).toContain(201);
  }

  async sync(features: object): Promise<void> {
    this.features = features;
    const version = (await run(['kubelet', '--version'])).split(' ')[1];
    const documents = [
      { kind: 'Cluster', name: this.name, kubernetes: { version }, talos: { version: TALOS }, features },
      { kind: 'ControlPlane', managed: { enabled: true, size: 'xs' } },
      { kind: 'Workers', machines: this.workerIds },
    ];
    const file = `/run/tmp/${this.name}.yaml`;
    writeFileSync(file, documents.map((document) => JSON.stringify(document)).join('\n---\n'));
    await this.platform().cli('template', 'sync', '-f', file, '--yes');
  }

  async describeWorker(): Promise<Machine | undefined> {
    return (await this.platform().get<{ items: Machine[] }>('machines')).items.find(
      ({ id }) => id === this.workerId,
    );
  }

  /** `True`, or else the message, by type. */
  async conditions(): Promise<Record<string, string>> {
    const { conditions } = await this.platform().get<{ conditions: ConditionDraft[] }>(
      `clusters/${this.name}`,
    );
    return Object.fromEntries(
      conditions.map(({ type, status, message }) => [type, status === 'True' ? status : message]),
    );
  }

  /** Runs `quorate cluster check`. */
  async check(): Promise<ClusterCheck & { readonly exitCode: number | null }> {
    const { code, stdout, stderr } = await this.platform().installation.cli(
      'cluster',
      'check',
      this.name,
      '-o',
      'json',
    );
    return stdout === ''
      ? Promise.reject(new Error(stderr))
      : { ...(JSON.parse(stdout) as ClusterCheck), exitCode: code };
  }

  async logIn(): Promise<void> {
    writeFileSync(this.kubeconfig, await this.platform().cli('cluster', 'kubeconfig', this.name));
  }

  /** Bypasses the gateway. An API server itself trusts only a break-glass certificate. */
  async kubectlAt(address: string, args: string, input?: string): Promise<string> {
    const file = `${this.kubeconfig}.direct`;
    if (!existsSync(file)) {
      writeFileSync(
        file,
        await this.platform().cli('cluster', 'kubeconfig', this.name, '--break-glass', '--ttl', '8h'),
      );
    }
    return this.kubectl(`${args} --server=https://${address}:6443 --tls-server-name=kubernetes`, input, file);
  }

  kubectl(args: string, input?: string, kubeconfig = this.kubeconfig): Promise<string> {
    return run(
      [
        'timeout',
        '20',
        'kubectl',
        `--kubeconfig=${kubeconfig}`,
        '--cache-dir=/run/tmp/kubectl',
        ...args.split(' '),
      ],
      input,
    );
  }

  exec(script: string): Promise<string> {
    return this.kubectl('exec -i app -- sh -e', script);
  }

  /** As a client library does it: by the Service address, with the pod's token and CA. */
  callApiFromPod(): Promise<string> {
    return this.exec(`curl -sSf -m 10 --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" --json '{}' \
      https://$KUBERNETES_SERVICE_HOST/apis/authentication.k8s.io/v1/selfsubjectreviews`);
  }

  /** Does what Kubernetes's conformance test of issuer discovery does, with the pod's own token, CA and resolver. */
  async verifyTokenByItsIssuer(): Promise<boolean> {
    const get = async <T>(url: string): Promise<T> =>
      JSON.parse(
        await this.exec(
          `curl -sSf -m 10 --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" ${url}`,
        ),
      ) as T;
    const [header = '', payload = '', signature = ''] = (await this.exec(`cat ${ACCOUNT}/token`)).split('.');
    const { iss } = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { iss: string };
    const found = await get<{ issuer: string; jwks_uri: string }>(`${iss}/.well-known/openid-configuration`);
    const { keys } = await get<{ keys: JsonWebKey[] }>(found.jwks_uri);
    const hasSigned = (key: JsonWebKey): boolean =>
      verify(
        'sha256',
        Buffer.from(`${header}.${payload}`),
        createPublicKey({ key, format: 'jwk' }),
        Buffer.from(signature, 'base64url'),
      );
    return found.issuer === iss && keys.some(hasSigned);
  }

  /** Installs a fail-closed webhook for all resources outside the given namespaces, which the pod `app` serves. */
  async installPolicyWebhook(...excluded: string[]): Promise<void> {
    const caBundle = await this.kubectl('get apiservice v1.example.test -o jsonpath={.spec.caBundle}');
    const webhook = {
      name: 'policy.example.test',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      timeoutSeconds: 3,
      rules: [{ operations: ['CREATE', 'UPDATE'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*'] }],
      namespaceSelector: {
        matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: excluded }],
      },
      clientConfig: { service: { namespace: 'default', name: 'app', path: '/admit' }, caBundle },
    };
    const configuration = {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'policy' },
      webhooks: [webhook],
    };
    await this.kubectl('apply --validate=false -f -', JSON.stringify(configuration));
  }

  async deployWorkload(): Promise<void> {
    const pem = await sh(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - \
      -subj /CN=app -addext subjectAltName=DNS:app.default.svc`);
    const frontProxy = await this.kubectl(
      'get -n kube-system configmap extension-apiserver-authentication -o jsonpath={.data.requestheader-client-ca-file}',
    );
    const workload = readFileSync(`${SUPPORT}/workload.yaml`, 'utf8')
      .replace('SERVER_PEM', btoa(`${pem}\n`))
      .replace('FRONT_PROXY_CA', btoa(`${frontProxy}\n`))
      .replaceAll('CA_BUNDLE', btoa(pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'))));
    await this.kubectl('get serviceaccount default');
    await this.kubectl('apply --validate=false -f -', workload);
  }
}
