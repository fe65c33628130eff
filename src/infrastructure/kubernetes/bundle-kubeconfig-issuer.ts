import { stringify } from 'yaml';
import { accessNameOf } from '../../domain/access/access-name';
import { trustedBundle } from '../../domain/machine-config/secrets/rotate-cas';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { DomainError } from '../../domain/shared/errors';
import { revocableEntryOf } from '../../domain/shared/kubeconfig-user';
import {
  KubeconfigIssuer,
  type IssuedKubeconfig,
  type KubeconfigRequest,
} from '../../modules/clusters/ports/kubeconfig-issuer';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { CertificateAuthority, type LeafRequest } from '../pki/certificate-authority';
import type { StoredAccessCa } from '../pki/stored-access-ca';
import { kubeconfigServer } from './kubeconfig-server';

export interface BundleKubeconfigIssuerOptions {
  readonly secrets: ClusterSecrets;
  readonly accessCa: StoredAccessCa;
  readonly now: () => Date;
  readonly gatewayAddress: string;
}

interface Credential {
  /** The name of the user entry. */
  readonly user: string;
  readonly serverName: string;
  readonly ca: string;
  readonly client: CertificateAndKey;
}

/** Signs with the CA from the secrets bundle, so the cluster need not be reachable. */
export class BundleKubeconfigIssuer extends KubeconfigIssuer {
  constructor(private readonly options: BundleKubeconfigIssuerOptions) {
    super();
  }

  async issue(request: KubeconfigRequest): Promise<IssuedKubeconfig> {
    const { secrets, accessCa, now, gatewayAddress } = this.options;
    if (!(await secrets.has(request.clusterId))) {
      throw new DomainError('refused', 'CLUSTER_NOT_READY', 'the cluster has no certificates yet');
    }
    const bundle = await secrets.load(request.clusterId);
    const at = now();
    const ttlMs = request.ttlSeconds * 1000;
    const ca = await CertificateAuthority.load(bundle.certs.k8s);
    const { endpointHost, grant } = request;
    const leaf: LeafRequest = {
      commonName: request.userName,
      organizations: request.groups,
      usage: 'client',
      now: at,
      ttlMs,
    };
    const upstream = await ca.issue(leaf);
    const context = `${request.userName}@${request.clusterName}`;
    const credential: Credential =
      grant === undefined
        ? { user: context, serverName: endpointHost, ca: trustedBundle(bundle, 'k8s'), client: upstream }
        : {
            user: revocableEntryOf(context),
            serverName: accessNameOf(endpointHost),
            ca: await accessCa.caPem(),
            client: await accessCa.issueClientCertificate(leaf, { grant, issuedAt: at.getTime(), upstream }),
          };
    const server = await kubeconfigServer(gatewayAddress, credential.serverName);
    return {
      kubeconfig: kubeconfigText(request.clusterName, context, server, credential),
      expiresAt: new Date(at.getTime() + ttlMs),
    };
  }
}

/** Sets tls-server-name, because clients may dial the gateway's address, and it routes by the cluster's name. */
function kubeconfigText(
  clusterName: string,
  context: string,
  server: string,
  { user, serverName, ca, client }: Credential,
): string {
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [
        {
          name: clusterName,
          cluster: {
            server,
            'tls-server-name': serverName,
            'certificate-authority-data': base64(ca),
          },
        },
      ],
      users: [
        {
          name: user,
          user: { 'client-certificate-data': base64(client.crt), 'client-key-data': base64(client.key) },
        },
      ],
      contexts: [{ name: context, context: { cluster: clusterName, namespace: 'default', user } }],
      'current-context': context,
    },
    { compat: 'yaml-1.1', lineWidth: 0 },
  );
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
