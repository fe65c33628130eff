/** What to do with a caller that has a valid token but no identity. Its UUID is only a claim. */

export interface JoinClaim {
  readonly publicKey: string;
  /** Null for the token of a machine request, which only that request's machine has. */
  readonly joinTokenId: string | null;
  /** The tenant's machine with the claimed UUID, or the request's machine. */
  readonly machine: { readonly inCluster: boolean; readonly hasConfig: boolean } | undefined;
  readonly link:
    | {
        readonly publicKey: string;
        readonly joinTokenId: string | null;
        readonly identified: boolean;
        readonly mayBeUp: boolean;
      }
    | undefined;
}

/**
 * `repeat`: the same boot of the same machine asks again.
 * `rejoin`: a machine that is not installed loses its identity when it reboots. It starts over and inherits nothing.
 */
export type JoinDecision = 'join' | 'repeat' | 'rejoin' | 'conflict';

export function decideJoin({ publicKey, joinTokenId, machine, link }: JoinClaim): JoinDecision {
  // A public key is no secret, so it counts only until the machine has an identity.
  if (link?.publicKey === publicKey && link.joinTokenId === joinTokenId && !link.identified) {
    return 'repeat';
  }
  if (joinTokenId === null) {
    return machine?.hasConfig === true ? 'conflict' : link === undefined ? 'join' : 'rejoin';
  }
  if (machine === undefined) {
    return 'join';
  }
  return link?.joinTokenId === joinTokenId && !link.mayBeUp && !machine.inCluster ? 'rejoin' : 'conflict';
}
