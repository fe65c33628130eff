/** Each way to replace a machine, in each of its phases, with each kind of fault and then each command. */
import { SIMULATED_COMMANDS } from '../command-actions';
import type { IncidentKind } from '../incidents';
import { drawAftermath } from '../outcomes/later-commands';
import type { NamedScenario } from '../scenario';
import { BREAKAGES } from '../universe/breakages';
import { SeededRandom } from '../universe/seeded-random';
import { MACHINE_FAULTS } from './machine-faults';
import type { Phase } from './phases';
import type { Fault, ReplacementCase } from './replace-under-fault';
import { WAYS, type Way, type WayName } from './ways';

/** Commands that have the same incidents, such as a freeze and its end, count as one. */
const COMMANDS = [
  ...new Map(Object.values(SIMULATED_COMMANDS).map((kinds) => [kinds.join(), kinds])).values(),
];

/** Each group is one kind of fault. Its variants take turns over the commands. */
function faultsOf({ role, phases }: Way, phase: Phase): readonly (readonly Fault[])[] {
  const ofMachine = (of: 'old' | 'successor'): Fault[] => MACHINE_FAULTS.map((kind) => ({ of, kind }));
  const ofChange = (of: 'release' | 'patch'): Fault[] => BREAKAGES.map((kind) => ({ of, kind }));
  const isOldAway = !phases.includes('released');
  return [
    ...(isOldAway ? [] : [ofMachine('old')]),
    ...(phase === 'requested' ? [] : [ofMachine('successor')]),
    ...(role === 'worker' ? [] : [ofChange('release'), ofChange('patch')]),
  ];
}

function describeFault({ of, kind }: Fault): string {
  return of === 'release' || of === 'patch'
    ? `a ${of} that breaks the ${kind}`
    : `the ${of} machine (${kind})`;
}

export function scenarioOfCase(replacement: ReplacementCase, seed = 1): NamedScenario {
  const { way, phase, fault, command } = replacement;
  const cluster = { ...WAYS[way].cluster, isHidden: seed % 2 === 0 };
  const isSpoiled = fault.of === 'release' || fault.of === 'patch';
  const aftermath = isSpoiled ? drawAftermath(new SeededRandom(seed + 23_000_003)) : {};
  return {
    name: `Case ${seed}: ${way}, in the phase "${phase}", with a fault of ${describeFault(fault)} and then ${command?.kind ?? 'no command'}`,
    scenario: { seed, lagMs: 60_000, clusters: [cluster], incidents: [], replacement, ...aftermath },
  };
}

const inTurn = <T>(items: readonly T[], turn: number): T => items[turn % items.length]!;

export function enumerateCases(): NamedScenario[] {
  const situations = (Object.keys(WAYS) as WayName[]).flatMap((way) =>
    WAYS[way].phases.flatMap((phase) => faultsOf(WAYS[way], phase).map((faults) => ({ way, phase, faults }))),
  );
  return situations.flatMap(({ way, phase, faults }, row) =>
    COMMANDS.map((kinds: readonly IncidentKind[], column) => {
      const seed = row * COMMANDS.length + column + 1;
      const random = new SeededRandom(seed);
      const command = { kind: random.pick(kinds) ?? inTurn(kinds, 0), luck: random.roll() };
      return scenarioOfCase({ way, phase, fault: inTurn(faults, row + column), command }, seed);
    }),
  );
}
