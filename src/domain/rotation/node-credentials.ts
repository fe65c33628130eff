/** The Kubernetes objects with which kubelets get their certificates, as Talos creates them. */
import type { KubernetesObject } from '../manifest/read-manifest';
import type { Renewals } from './credential-record';

const RBAC = 'rbac.authorization.k8s.io';
export const RENEWAL_BINDING = 'system-bootstrap-node-renewal';
export const BOOTSTRAP_TOKEN_TYPE = 'bootstrap.kubernetes.io/token';
export const TOKEN_SECRET_PREFIX = 'bootstrap-token-';

export const tokenIdOf = (token: string): string => token.slice(0, token.indexOf('.'));

export function bootstrapTokenSecret(token: string): KubernetesObject {
  const [id = '', secret = ''] = token.split('.');
  const metadata = { name: TOKEN_SECRET_PREFIX + id, namespace: 'kube-system' };
  const fields = {
    'token-id': id,
    'token-secret': secret,
    'usage-bootstrap-authentication': 'true',
    'auth-extra-groups': 'system:bootstrappers:nodes',
  };
  const data = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, btoa(value)]));
  const type = { apiVersion: 'v1', kind: 'Secret' };
  return { ...type, ...metadata, body: { ...type, metadata, type: BOOTSTRAP_TOKEN_TYPE, data } };
}

/** A blocked binding stays without subjects. Talos 1.9 would recreate a deleted one at once, and 1.14 never. */
export function renewalBinding(renewals: Renewals): KubernetesObject {
  const role = 'system:certificates.k8s.io:certificatesigningrequests:selfnodeclient';
  const type = { apiVersion: `${RBAC}/v1`, kind: 'ClusterRoleBinding' };
  const body = {
    ...type,
    metadata: { name: RENEWAL_BINDING },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
    subjects: renewals === 'allowed' ? [{ apiGroup: RBAC, kind: 'Group', name: 'system:nodes' }] : [],
  };
  return { ...type, name: RENEWAL_BINDING, body };
}
