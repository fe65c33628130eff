/** The invariant that no person has to restore an etcd that has lost one of two voters (ADR 45). */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { Row } from '../database/match-row';
import { hasMark } from '../universe/cluster-status';
import type { Machine } from '../universe/machine';
import type { World } from '../universe/world';
import { identityOf } from '../universe/world-secrets';

/** The time in which a probe sees a new voter. */
const SEEN_MS = 90_000;

/** Call it before a person restores the cluster because its status advises that. */
export function checkNeedForPerson(world: World, cluster: Row): void {
  const { center, database } = world;
  const { voters = [] } = center.etcds.get(identityOf(cluster['id'] as string)) ?? {};
  const machines = center.machines.filter(({ id }) => voters.some(({ machineId }) => machineId === id));
  const lost = machines.find(({ exists, isOff, isBroken }) => !exists || (isOff && isBroken));
  const survivor = machines.find(({ answersPlatform, isStalled }) => answersPlatform && !isStalled);
  if (voters.length !== 2 || lost === undefined || survivor === undefined) {
    return;
  }
  const joinedAt = voters.find(({ machineId }) => machineId === survivor.id)?.joinedAt ?? Infinity;
  const faults = world.agentFaultsOf(lost.providerId);
  const meetsConditions =
    (cluster['spec'] as ClusterSpec).features.backupIntervalSeconds > 0 &&
    faults.hasPower &&
    !faults.isOffline &&
    lost.lastFaultAt - joinedAt >= SEEN_MS &&
    database.table('remediationBreaker').find({ where: { releasedAt: null } }).length === 0 &&
    machines.every((machine) => isKnownAndFree(world, machine)) &&
    !center.machines.some((m) => m.clusterId === cluster['id'] && !machines.includes(m) && mayHaveJoined(m));
  if (meetsConditions) {
    world.break(
      `recoversFromSurvivor: a restore is advised, although ${survivor.ref} has all of etcd's data`,
    );
  }
}

const isKnownAndFree = (world: World, { requestId, providerId }: Machine): boolean =>
  world.database.table('machineRequest').find({ where: { id: requestId } }).length > 0 &&
  !world.lostSites.has(providerId) &&
  !hasMark(world, requestId, 'keep', 'lock');

/** Quorate cannot tell that such a machine has no vote. */
const mayHaveJoined = ({ isControlPlane, exists, memberId, answersPlatform }: Machine): boolean =>
  isControlPlane && (memberId !== undefined || !exists || !answersPlatform);
