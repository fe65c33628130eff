/** Says what a rotation ends and what it keeps, before it and after it. docs/how-to/leaks.md has the whole table. */
import { CROSS_CERTIFICATES } from '../machine-config/secrets/rotate-cas';
import type { RotationScope } from '../machine-config/secrets/secrets-bundle';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../planner/model/cluster-snapshot';
import { isDepartureUnderWay } from '../machines/departure';
import { memberMachines } from '../planner/observe/supply/member-machines';
import { departurePhase } from '../planner/observe/supply/observe-turnover';
import { staleMembers } from '../planner/observe/changes/observe-renewal';
import { chooseScope } from '../planner/observe/changes/rotation-scope';
import { offerForce } from '../planner/status/stuck-advice';
import { LIST_TOKEN_SECRETS, nameTokenSecrets, TOKEN_RENEWAL_MS } from '../rotation/signing-key';
import { formatTime } from '../shared/format-time';
import type { CaRotationView, RotationOptions } from '../planner/model/stored/secrets';
import type { Consequence } from '../shared/consequence';
import { describeRenewalFirst } from './renewal-first';
import { PAST_BUDGETS } from './describe-budgets';
import { pendingWorkerReboots } from '../planner/disruption/plan-drain';
import { firstFew } from '../shared/first-few';

const TRUSTD_KEPT = 'the trustd token, because Talos before 1.14 needs a reboot to change it';
const DISCOVERY_KEPT = 'the discovery identity, which is replaced only on request';
const DISCOVERY_NEEDED =
  'the discovery identity, because a change after the request made etcd depend on KubeSpan';
const SIGNING_KEY_KEPT = 'service-account tokens and their signing key, which is replaced only on request';
const KEYS_NEED_TALOS =
  'the aggregator CA, and service-account tokens with their signing key, because Talos before 1.14 cannot accept an old and a new one together';
const KEYS_KEPT_EARLIER =
  'the aggregator CA, and service-account tokens with their signing key, because an earlier release of Quorate began this rotation';
const ALWAYS_KEPT = 'the etcd CA and the key that encrypts Secrets';

const TOKEN_LEAK =
  'Anyone who can read Secrets during the rotation can take the new bootstrap token. End that access first, or rotate twice.';
const KEY_LEAK =
  'Until the rotation ends, anyone with the old signing key is a cluster-admin, and can get tokens of the new one and the new bootstrap token. Limit the authorized networks first. If a control-plane machine was exposed, replace the discovery identity too.';

const listEnded = ({ trustdToken, discoveryIdentity, aggregatorCa, signingKey }: RotationScope): string =>
  [
    'all earlier Kubernetes and Talos certificates, including those of kubeconfigs and kubelets',
    'all earlier bootstrap tokens',
    ...(trustdToken ? ['the trustd token'] : []),
    ...(discoveryIdentity ? ['the discovery identity'] : []),
    ...(aggregatorCa === true ? ['the aggregator CA'] : []),
    ...(signingKey === true ? ['the signing key and all earlier service-account tokens'] : []),
  ].join('; ');

function keptKeys({ aggregatorCa, signingKey }: RotationScope): string[] {
  if (aggregatorCa !== true) {
    return [aggregatorCa === undefined ? KEYS_KEPT_EARLIER : KEYS_NEED_TALOS];
  }
  return signingKey === true ? [] : [SIGNING_KEY_KEPT];
}

const listKept = (scope: RotationScope, isIdentityAsked = false): string =>
  [
    ...(scope.trustdToken ? [] : [TRUSTD_KEPT]),
    ...(scope.discoveryIdentity ? [] : [isIdentityAsked ? DISCOVERY_NEEDED : DISCOVERY_KEPT]),
    ...keptKeys(scope),
    ALWAYS_KEPT,
  ].join('; ');

/** @param tokenSecrets the cluster's service-account token Secrets, if the signing key is replaced and they could be listed. */
export function previewRotation(
  snapshot: ClusterSnapshot,
  asked: RotationOptions,
  tokenSecrets?: readonly string[],
): Consequence[] {
  const scope = chooseScope(snapshot, asked);
  const isIdentityAsked = asked.replaceDiscoveryIdentity === true;
  const leaving = memberMachines(snapshot).filter((machine) => departurePhase(snapshot, machine) !== 'None');
  const reboots = describeReboots(snapshot, !isIdentityAsked && leaving.some(mayReboot));
  const restarts =
    (controlPlaneSet(snapshot)?.replicas ?? 1) > 1
      ? `${reboots} The API servers restart several times, one at a time.`
      : `${reboots} The only API server restarts several times, and is briefly unavailable each time.`;
  const pods = previewPods(snapshot);
  const traffic =
    "Pods' traffic between machines that only KubeSpan connects is interrupted until all machines have the new discovery identity.";
  return [
    { topic: 'Pods', ...pods, what: `${pods.what} Quorate restarts the workloads in kube-system.` },
    ...(scope.discoveryIdentity ? [{ topic: 'Traffic', what: traffic, destructive: true }] : []),
    { topic: 'Credentials', what: `Ends ${listEnded(scope)}.`, destructive: true },
    ...(scope.signingKey === true ? previewSigningKey(snapshot, tokenSecrets) : []),
    { topic: 'Restarts', what: restarts, destructive: false },
    ...previewPendingReboots(snapshot),
    { topic: 'Unchanged', what: `Keeps ${listKept(scope)}.`, destructive: false },
    {
      topic: 'After a leak',
      what: scope.signingKey === true ? KEY_LEAK : TOKEN_LEAK,
      destructive: false,
    },
    ...leaving.map((worker) => ({
      topic: 'Leaving worker',
      ...(isIdentityAsked ? previewRemoval(snapshot, worker) : previewRecipient(worker)),
    })),
  ];
}

function previewPods({ cluster }: ClusterSnapshot): Consequence {
  if (!cluster.mayServeChain) {
    return {
      what: 'After the switch, pods cannot open new connections to the Kubernetes API until they restart.',
      destructive: true,
    };
  }
  if (cluster.rotations >= CROSS_CERTIFICATES) {
    return {
      what: `Pods that have run through the last ${CROSS_CERTIFICATES} rotations can open no new connections to the Kubernetes API once this one begins, so restart them first. Younger pods can still connect with the old CA.`,
      destructive: true,
    };
  }
  return {
    what: 'Running pods can still connect with the old CA. Restart them when it suits you, so that they stop trusting it.',
    destructive: false,
  };
}

function describeReboots(snapshot: ClusterSnapshot, mayRebootLeaving: boolean): string {
  const stale = staleMembers(snapshot).map(({ hostname }) => hostname);
  if (stale.length > 0) {
    return `${describeRenewalFirst(stale)}.`;
  }
  if (pendingWorkerReboots(snapshot).length > 0) {
    return 'The rotation itself reboots no machine that stays.';
  }
  return mayRebootLeaving ? 'No machine that stays reboots.' : 'No machine reboots.';
}

function previewPendingReboots(snapshot: ClusterSnapshot): Consequence[] {
  const names = pendingWorkerReboots(snapshot).map(({ hostname }) => hostname);
  const what = `Your earlier change has yet to reboot ${firstFew(names)}. No phase may skip a machine, so each reboots ${PAST_BUDGETS}.`;
  return names.length === 0 ? [] : [{ topic: 'Pending reboots', what, destructive: true }];
}

function previewSigningKey(
  { cluster }: ClusterSnapshot,
  tokenSecrets: readonly string[] | undefined,
): Consequence[] {
  const publication = cluster.spec.features.workloadIdentity
    ? 'The new signing key is published for an hour before the switch. '
    : '';
  return [
    {
      topic: 'Token Secrets',
      what: previewTokenSecrets(tokenSecrets),
      destructive: tokenSecrets?.length !== 0,
    },
    {
      topic: 'Other tokens',
      what: "Kubelets renew pods' tokens. Restart programs that read their token only once, and replace tokens from kubectl create token.",
      destructive: true,
    },
    {
      topic: 'Duration',
      what: `${publication}The old CAs and signing key are accepted for an hour after the switch.`,
      destructive: false,
    },
  ];
}

function previewTokenSecrets(names: readonly string[] | undefined): string {
  const remedy = 'After the switch, delete them and create them again.';
  if (names === undefined) {
    return `Every service-account token Secret stops working. ${remedy} The Kubernetes API did not list them, so run: ${LIST_TOKEN_SECRETS}`;
  }
  return names.length === 0
    ? 'The cluster has no service-account token Secrets.'
    : `These Secrets stop working: ${nameTokenSecrets(names)}. ${remedy}`;
}

export const describeSwitch = (at: Date): string =>
  `The new key signs service-account tokens, and earlier ones work until at least ${formatTime(new Date(at.getTime() + TOKEN_RENEWAL_MS))}. Delete your token Secrets and create them again now. To list them: ${LIST_TOKEN_SECRETS}`;

const mayReboot = ({ departure, configHash, desiredConfigHash }: MachineView): boolean =>
  isDepartureUnderWay(departure) && configHash !== desiredConfigHash;

function previewRecipient(worker: MachineView): Consequence {
  const reboot = mayReboot(worker)
    ? ' It lacks an earlier config change, and reboots without a drain if that change needs a reboot.'
    : '';
  return {
    what: `The leaving worker ${worker.hostname} gets the new secrets.${reboot} To lock it out instead, replace the discovery identity too.`,
    destructive: mayReboot(worker),
  };
}

function previewRemoval(snapshot: ClusterSnapshot, worker: MachineView): Consequence {
  const advice = `The leaving worker ${worker.hostname} gets no new secrets. The rotation waits until it is gone, and lets you force its removal meanwhile.`;
  return { what: offerForce(snapshot, worker, advice).action, destructive: false };
}

export function describeResult(rotation: CaRotationView | undefined, wasExposed: boolean): string {
  const { scope, replaceDiscoveryIdentity, leavingRecipients } = rotation ?? {};
  if (scope === undefined) {
    return 'Ended certificates signed by the old CAs. Kept all tokens, because an earlier release of Quorate began this rotation; rotate again to end them.';
  }
  const exposure = wasExposed
    ? ' Rotate again: for a time, old tokens or kubelet certificates could get certificates of the new CA.'
    : '';
  const recipients =
    leavingRecipients === undefined
      ? ''
      : ` These leaving workers got new secrets: ${leavingRecipients.join(', ')}. If you do not trust one, rotate again with a new discovery identity.`;
  return `Ended ${listEnded(scope)}. Kept ${listKept(scope, replaceDiscoveryIdentity)}.${recipients}${exposure}`;
}
