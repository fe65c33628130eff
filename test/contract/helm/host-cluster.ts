/** The real API server that the chart is installed into. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { issueClientCertificate } from '../../../src/simulator/pki/kubernetes-certificates';
import { temporaryDirectory, until } from '../../support/simulated-cloud';
import { TestCluster } from '../kubernetes/test-cluster';

export const run = promisify(execFile);
export const ROOT = path.resolve(__dirname, '../../..');
export const CHART = path.join(ROOT, 'deploy/helm/quorate');

export class HostCluster extends TestCluster {
  readonly files = temporaryDirectory();

  /** Returns the file's path. */
  async kubeconfig(name: string, group: string, namespace?: string): Promise<string> {
    const { crt, key } = this.server.secrets.certs.k8s;
    const { certPem, keyPem } = await issueClientCertificate({ certPem: crt, keyPem: key }, name, group);
    const cluster = { server: `https://${this.server.endpoint}`, 'certificate-authority-data': btoa(crt) };
    const user = { 'client-certificate-data': btoa(certPem), 'client-key-data': btoa(keyPem) };
    const file = path.join(this.files.dir, name.replaceAll(':', '-'));
    const config = {
      clusters: [{ name, cluster }],
      users: [{ name, user }],
      contexts: [{ name, context: { cluster: name, user: name, namespace } }],
      'current-context': name,
    };
    writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
    return file;
  }

  async helm(...args: string[]): Promise<{ stdout: string; stderr: string }> {
    const KUBECONFIG = await this.kubeconfig('admin', 'system:masters');
    return run('helm', args, { env: { PATH: process.env['PATH'], HOME: this.files.dir, KUBECONFIG } });
  }

  async items<T>(collection: string): Promise<T[]> {
    return (await this.server.admin.call<{ items: T[] }>('GET', collection))?.items ?? [];
  }

  async namespace(name: string, labels: object = {}): Promise<void> {
    await this.server.admin.call('POST', '/api/v1/namespaces', { metadata: { name, labels } });
  }

  /** Defines a custom resource that accepts any field. */
  async define(apiVersion: string, kind: string): Promise<void> {
    const [group, name] = apiVersion.split('/');
    const plural = `${kind.toLowerCase()}s`;
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name, served: true, storage: true, schema }];
    await this.server.admin.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    });
    await until(`${kind} is served`, async () =>
      (await this.text(`/apis/${apiVersion}`)).includes(`"${plural}"`),
    );
  }
}
