/** The invariants of a rotation. They compare its steps and configs with the machines' and etcd's real state. */
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../src/domain/planner/model/cluster-step';
import type { Action, Surroundings } from './universe/talos-api';
import { FIRST_AUTHORITY, identityOf } from './universe/world-secrets';

type Verdict = string | undefined;

/** Unless Quorate has reported that it failed, the new CA signs only while old credentials get no certificate. */
export function endsTokensBeforeSwitch(
  { center }: Surroundings,
  { type, target }: ClusterStep,
  { cluster }: ClusterSnapshot,
): Verdict {
  const etcd = center.etcds.get(identityOf(cluster.id));
  const isSwitch = type === 'TurnAuthorities' && cluster.caRotation?.turnsLeft === 2;
  const isOpen = etcd !== undefined && (etcd.allowsRenewals || etcd.bootstrapTokens.size > 1);
  return isSwitch && isOpen && cluster.credentials?.nodes?.failure === undefined
    ? `the new CA of ${target} signs while an old token or renewals work`
    : undefined;
}

/** Neither a rotation nor a later restore ends with an old token, or with kubelets that cannot renew. */
export function leavesOneToken(
  { center }: Surroundings,
  { type, target }: ClusterStep,
  { cluster }: ClusterSnapshot,
): Verdict {
  const etcd = center.etcds.get(identityOf(cluster.id));
  const { nodes } = cluster.credentials ?? {};
  const isEnd = type === 'EndCaRotation' || (type === 'EndRestore' && nodes && nodes.failure === undefined);
  if (!isEnd || etcd === undefined) {
    return undefined;
  }
  if (etcd.bootstrapTokens.size > 1) {
    return `${type} on ${target}, whose etcd has the tokens ${[...etcd.bootstrapTokens].join(', ')}`;
  }
  return type === 'EndCaRotation' && !etcd.allowsRenewals
    ? `${target} ends its rotation without renewals`
    : undefined;
}

/** Unless Quorate has reported that it failed, no rotation or restore ends while a scheduler accepts a replaced CA. */
export function leavesNoReplacedCa(
  { center }: Surroundings,
  { type, target }: ClusterStep,
  { cluster }: ClusterSnapshot,
): Verdict {
  const etcd = center.etcds.get(identityOf(cluster.id));
  const isEnd = type === 'EndCaRotation' || (type === 'EndRestore' && cluster.caRotation === undefined);
  const trustsFirst = cluster.rotations > 0 && etcd?.publishedCas.has(FIRST_AUTHORITY) === true;
  return isEnd && trustsFirst && cluster.credentials?.extensionCas?.failure === undefined
    ? `${type} on ${target}, whose scheduler accepts its first CA`
    : undefined;
}

/** A worker with an old token or discovery identity would have no Talos API after its next boot. */
export function switchesWorkersFirst(
  { center }: Surroundings,
  { type }: ClusterStep,
  { cluster, machines }: ClusterSnapshot,
): Verdict {
  if (type !== 'RecordWorkersSwitched') {
    return undefined;
  }
  const { trustdToken, discoveryIdentity } = cluster.caRotation?.scope ?? {};
  const left = center.machines.find(({ id, exists, config }) => {
    const isWorker = exists && config?.role === 'worker' && machines.some((m) => m.id === id && !m.gone);
    // In the simulation, the secrets of one rotation carry the same number.
    const number = Number.parseInt(config?.bootstrapToken ?? '', 10);
    const hasOldToken = trustdToken === true && config?.trustdToken !== config?.bootstrapToken;
    const hasOldIdentity = discoveryIdentity === true && config?.discoveryId.endsWith(`/${number}`) !== true;
    return isWorker && (Number.isNaN(number) || hasOldToken || hasOldIdentity);
  });
  return left && `the control plane drops secrets that ${left.ref} still has`;
}

/** An API server exits if the file that its flag names is missing. */
export function flagsOnlySeenChain(_world: Surroundings, { kind, machine }: Action): Verdict {
  const hasFlag = machine.config?.text.includes('tls-sni-cert-key') === true;
  return kind === 'ApplyConfig' && hasFlag && !machine.hasShownChain
    ? `${machine.ref} got the flag for a chain that nobody has seen`
    : undefined;
}
