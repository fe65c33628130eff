/**
 * The invariant of a bad release or patch that nobody corrects: every other command completes, or is refused with a
 * remedy that works. A remedy works if the command completes after a person has followed it.
 */
import type { ClusterSpec, PatchSpec } from '../../../src/domain/clusters/cluster-spec';
import type { StuckObject } from '../../../src/domain/planner/model/cluster-plan';
import { PROBLEM_CODES } from '../../../src/platform/http/problem-codes';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { breakageOfConfig } from '../universe/breakages';
import { returnToRelease } from './giving-up';
import { LATER_COMMANDS, type LaterCommand } from './later-commands';
import { findUnmet, stayingMachines } from './running-changes';

type Remedy = (simulation: IncidentTarget, cluster: LivingCluster) => Promise<void>;

const withoutBad = (patches: readonly PatchSpec[]): PatchSpec[] =>
  patches.filter(({ content }) => breakageOfConfig(content) === undefined);

const withoutBadPatches = (spec: ClusterSpec): ClusterSpec => ({
  ...spec,
  patches: withoutBad(spec.patches),
  controlPlane: { ...spec.controlPlane, patches: withoutBad(spec.controlPlane.patches) },
});

/** What a person does who reads these words. Nobody can supply a newer release. */
const REMEDIES: readonly (readonly [RegExp, Remedy])[] = [
  [/\b(wait|again once)\b/i, () => Promise.resolve()],
  [
    /\b(correct|fix|remove)\b[^.]*\b(template|patch)/i,
    ({ orders }, { tenant, name }) => orders.change(tenant, name, withoutBadPatches),
  ],
  [/\b(running|earlier|previous) (versions?|release)\b/i, returnToRelease],
  [/\babort\b/i, ({ orders }, { tenant, name }) => orders.holdUpgrade(tenant, name, 'aborted')],
  [/\bretry\b/i, ({ orders }, { tenant, name }) => orders.retryUpgrade(tenant, name)],
];

/** The help of a command's refusal, or the status's advice if its operation has failed. Undefined if nothing said no. */
function readRefusal({ world, orders }: IncidentTarget, name: string, sentAt: Date): string | undefined {
  const refusal = orders.refusalOf(name);
  if (refusal !== undefined) {
    const help = refusal.options.help ?? PROBLEM_CODES[refusal.code]?.help;
    return [`${refusal.code}:`, help, ...refusal.violations.map(({ remedy }) => remedy)].join(' ');
  }
  const where = { clusterName: name, state: 'Failed', createdAt: { gte: sentAt } };
  const stuck = world.clusterNamed(name)?.['stuck'] as readonly StuckObject[];
  return world.database.table('operation').find({ where }).length > 0
    ? ['its operation failed:', ...stuck.map(({ action }) => action)].join(' ')
    : undefined;
}

/** @param settle lets time pass until the clusters are at rest. */
export async function sendLaterCommand(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  kind: LaterCommand,
  settle: () => Promise<void>,
): Promise<void> {
  const { world } = simulation;
  const { name } = cluster;
  const command = LATER_COMMANDS[kind](simulation, cluster);
  if (command === undefined) {
    return;
  }
  const findLack = (): string | undefined =>
    findUnmet(command.demands, stayingMachines(world, world.clusterNamed(name)?.['id']));
  const send = async (): Promise<string | undefined> => {
    const sentAt = new Date();
    world.note('--', 'later', kind, name);
    await command.send();
    await settle();
    return readRefusal(simulation, name, sentAt);
  };
  const refusal = await send();
  for (const [words, follow] of REMEDIES) {
    if (world.broken === undefined && findLack() !== undefined && words.test(refusal ?? '')) {
      await follow(simulation, cluster);
      await settle();
      await (findLack() && send());
    }
  }
  const lack = findLack();
  if (lack !== undefined) {
    const answer = refusal === undefined ? 'it was accepted' : `no remedy worked (${refusal})`;
    world.break(`outlastsBadChange: after the command ${kind}, ${lack}, and ${answer}`);
  }
}
