/** Decides whether a machine with a valid token but no identity may join. Its UUID is unverified. */

export interface JoinClaim {
  readonly machineId: string;
  readonly publicKey: string;
  /** The join token's ID; null if the machine uses its machine request's token. */
  readonly joinTokenId: string | null;
  /** The request's token was issued after the provider had stopped the machine, and has admitted none yet. */
  readonly isFresh?: boolean;
  /** The tenant's machine with the claimed UUID, or the request's machine. */
  readonly machine:
    | { readonly id: string; readonly inCluster: boolean; readonly hasConfig: boolean }
    | undefined;
  readonly link:
    | {
        readonly machineId: string;
        readonly publicKey: string;
        readonly joinTokenId: string | null;
        readonly identified: boolean;
        readonly mayBeUp: boolean;
      }
    | undefined;
}

/**
 * `repeat`: the machine asks again during the same boot. `rejoin`: a machine without an installed Talos lost its
 * identity in a reboot, and joins as new.
 */
export type JoinDecision = 'join' | 'repeat' | 'rejoin' | 'conflict';

export function decideJoin(claim: JoinClaim): JoinDecision {
  const { machineId, publicKey, joinTokenId, machine, link } = claim;
  if (claim.isFresh === true) {
    return machine?.id === machineId ? 'rejoin' : 'conflict';
  }
  // A request's token admits one machine. Another takes its place only if the provider has reported that other one.
  if (joinTokenId === null && link !== undefined && link.machineId !== machineId) {
    return machine?.id === machineId && !machine.hasConfig ? 'rejoin' : 'conflict';
  }
  // A public key is not secret, so it identifies the machine only until the machine has an identity.
  if (link?.publicKey === publicKey && link.joinTokenId === joinTokenId && !link.identified) {
    return 'repeat';
  }
  if (joinTokenId === null) {
    const isTaken = machine?.hasConfig === true || link?.mayBeUp === true;
    return isTaken ? 'conflict' : link === undefined ? 'join' : 'rejoin';
  }
  if (machine === undefined) {
    return 'join';
  }
  return link?.joinTokenId === joinTokenId && !link.mayBeUp && !machine.inCluster ? 'rejoin' : 'conflict';
}

/** Whether a refused caller needs a fresh secret. Before its first config, a machine is admitted once its old tunnel has expired. */
export const hasLostIdentity = (machine: JoinClaim['machine'], machineId: string): boolean =>
  machine?.id === machineId && machine.hasConfig;
