/** Says what a rotation ends and what it keeps, before it and after it. docs/how-to/credentials.md has the whole table. */
import type { RotationScope } from '../machine-config/secrets/secrets-bundle';
import type { CaRotationView } from '../planner/model/cluster-snapshot';
import type { Consequence } from '../preview/list-consequences';

export interface RotationTerms extends RotationScope {
  /** The API servers present a certificate chain that both CAs accept. */
  readonly servesChain: boolean;
  readonly members: number;
}

const TRUSTD_KEPT = 'the trustd token, because Talos before 1.14 needs a reboot to change it';
const DISCOVERY_KEPT = 'the discovery identity, which is replaced only on request';
const DISCOVERY_NEEDED =
  'the discovery identity, because a change after the request made etcd depend on KubeSpan';
const ALWAYS_KEPT =
  'service-account tokens and their signing key, the etcd and aggregator CAs, and the key that encrypts Secrets';

const listEnded = ({ trustdToken, discoveryIdentity }: RotationScope): string =>
  [
    'all earlier Kubernetes and Talos certificates, including those of kubeconfigs and kubelets',
    'all earlier bootstrap tokens',
    ...(trustdToken ? ['the trustd token'] : []),
    ...(discoveryIdentity ? ['the discovery identity'] : []),
  ].join('; ');

const listKept = ({ trustdToken, discoveryIdentity }: RotationScope, isIdentityAsked = false): string =>
  [
    ...(trustdToken ? [] : [TRUSTD_KEPT]),
    ...(discoveryIdentity ? [] : [isIdentityAsked ? DISCOVERY_NEEDED : DISCOVERY_KEPT]),
    ALWAYS_KEPT,
  ].join('; ');

export function previewRotation(terms: RotationTerms): Consequence[] {
  const { servesChain, members, discoveryIdentity } = terms;
  const restarts =
    members > 1
      ? 'No machine reboots. The API servers restart several times, one at a time.'
      : 'No machine reboots. The only API server restarts several times, and is briefly unavailable each time.';
  const pods = servesChain
    ? 'Running pods can still connect with the old CA. Restart them when it suits you, so that they stop trusting it.'
    : 'After the switch, pods cannot open new connections to the Kubernetes API until they restart.';
  const traffic =
    "Pods' traffic between machines that only KubeSpan connects is interrupted until all machines have the new discovery identity.";
  return [
    { what: `Ends ${listEnded(terms)}.`, destructive: true },
    { what: `Keeps ${listKept(terms)}.`, destructive: false },
    {
      what: 'Anyone who can read Secrets during the rotation can take the new bootstrap token. End that access first, or rotate twice.',
      destructive: false,
    },
    { what: restarts, destructive: false },
    { what: `${pods} Quorate restarts the workloads in kube-system.`, destructive: !servesChain },
    ...(discoveryIdentity ? [{ what: traffic, destructive: true }] : []),
  ];
}

export function describeResult(rotation: CaRotationView | undefined, wasExposed: boolean): string {
  const { scope, replaceDiscoveryIdentity } = rotation ?? {};
  if (scope === undefined) {
    return 'Ended certificates signed by the old CAs. Kept all tokens, because an earlier release of Quorate began this rotation; rotate again to end them.';
  }
  const exposure = wasExposed
    ? ' Rotate again: for a time, old tokens or kubelet certificates could get certificates of the new CA.'
    : '';
  return `Ended ${listEnded(scope)}. Kept ${listKept(scope, replaceDiscoveryIdentity)}.${exposure}`;
}
