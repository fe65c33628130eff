/** Signs and verifies service-account tokens, and finds those that a kubelet keeps for a pod. */
import { createPublicKey, sign, verify } from 'node:crypto';

const HEADER = Buffer.from(JSON.stringify({ alg: 'RS256' })).toString('base64url');

/** Signs a token's claims again, as the holder of a key can. Without a key ID, the API server tries all of its keys. */
export function signAgain(token: string, key: string): string {
  const signed = `${HEADER}.${token.split('.')[1]}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`;
}

export function isSignedWith(token: string, key: string): boolean {
  const [header, claims, signature = ''] = token.split('.');
  const signed = Buffer.from(`${header}.${claims}`);
  return verify('sha256', signed, createPublicKey(key), Buffer.from(signature, 'base64url'));
}

export interface PodWithVolumes {
  readonly metadata: { readonly uid: string };
  readonly spec: {
    readonly volumes?: readonly {
      readonly name: string;
      readonly projected?: {
        readonly sources: readonly { readonly serviceAccountToken?: { readonly path: string } }[];
      };
    }[];
  };
}

/** The paths of a pod's projected tokens on its worker. */
export function tokenFilesOf({ metadata, spec }: PodWithVolumes): string[] {
  const directory = `/var/lib/kubelet/pods/${metadata.uid}/volumes/kubernetes.io~projected`;
  return (spec.volumes ?? []).flatMap(({ name, projected }) =>
    (projected?.sources ?? []).flatMap(({ serviceAccountToken: token }) =>
      token === undefined ? [] : [`${directory}/${name}/${token.path}`],
    ),
  );
}
