/** A kubelet's client certificate. As in Talos, it is kept for as long as the machine accepts the CA that signed it. */
import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { decodePem, type NodeConfig } from '../config/node-config';
import type { KeyPairPem } from '../pki/certificates';
import { issueClientCertificate } from '../pki/kubernetes-certificates';
import { ApiClient } from './api-client';
import { keyPairOf } from './render-component';

export interface ServingApi {
  /** The config that the API server was started with. */
  readonly config: NodeConfig;
  readonly admin: ApiClient;
}

/** Whether Talos keeps a kubelet certificate when it starts the kubelet with this config. */
export function keepsKubeletCertificate(certPem: string, config: NodeConfig, nodeName: string): boolean {
  const certificate = new X509Certificate(certPem);
  return (
    certificate.subject.split('\n').includes(`CN=system:node:${nodeName}`) &&
    [decodePem(config.cluster.ca?.crt), ...config.acceptedKubernetesCas].some((ca) =>
      certificate.verify(new X509Certificate(ca).publicKey),
    )
  );
}

/** The API client of one kubelet process. */
export class KubeletIdentity {
  private connected: { readonly to: ServingApi; readonly client: ApiClient } | undefined;

  constructor(
    private readonly file: string,
    private readonly config: NodeConfig,
    private readonly nodeName: string,
  ) {}

  async connect(to: ServingApi): Promise<ApiClient> {
    if (this.connected?.to !== to) {
      this.close();
      const client = await ApiClient.create(
        this.config,
        to.admin.port,
        this.load() ?? (await this.request(to)),
      );
      this.connected = { to, client };
    }
    return this.connected.client;
  }

  close(): void {
    this.connected?.client.close();
    this.connected = undefined;
  }

  private load(): KeyPairPem | undefined {
    const stored = existsSync(this.file)
      ? (JSON.parse(readFileSync(this.file, 'utf8')) as KeyPairPem)
      : undefined;
    return stored && keepsKubeletCertificate(stored.certPem, this.config, this.nodeName) ? stored : undefined;
  }

  /** Stands in for a CertificateSigningRequest, which the control plane signs with its issuing CA. */
  private async request({ config }: ServingApi): Promise<KeyPairPem> {
    const user = `system:node:${this.nodeName}`;
    const issued = await issueClientCertificate(keyPairOf(config.cluster.ca), user, 'system:nodes');
    mkdirSync(path.dirname(this.file), { recursive: true, mode: 0o700 });
    writeFileSync(`${this.file}.new`, JSON.stringify(issued), { mode: 0o600 });
    renameSync(`${this.file}.new`, this.file);
    return issued;
  }
}
