/** Draws random scenarios. Each layer has its own random numbers, so a new one leaves a seed's other incidents as they are. */
import { withDepartures } from './departures/draw-departures';
import { PRESSURES, RACES, TROUBLES, type IncidentKind } from './incidents';
import { MISLEADING_FAULTS, type MisleadingFault } from './misleading-faults';
import { drawAftermath } from './outcomes/later-commands';
import { PARTIAL_FAULTS, type PartialFault } from './partial-faults';
import type { NamedScenario, Scenario } from './scenario';
import { SeededRandom } from './universe/seeded-random';
import { withExpiry } from './expiry/draw-expiry';

const MINUTE = 60_000;
const FIRST_SIZES = ['xs', 'm', 'm', 'xl'] as const;
const TROUBLED_MS = [5 * MINUTE, 15 * MINUTE, 25 * MINUTE] as const;
/** Wake-up delays. Most are long, which keeps runs short. */
const LAGS_MS = [5_000, 30_000, 60_000, 60_000] as const;

/** Incidents that last long. Each is drawn at most once, with this chance, between these minutes. */
const EPISODES: readonly (readonly [IncidentKind, chance: number, from: number, until: number])[] = [
  ['moveToEmptyProvider', 0.1, 6, 15],
  ['fillProvider', 0.06, 2, 15],
  ['drainProvider', 0.06, 4, 15],
  ['loseSite', 0.1, 7, 20],
  ['rollHungPool', 0.06, 0, 8],
  ['rollAtQuota', 0.06, 0, 8],
  ['failInstalls', 0.04, 0, 10],
  ['pause', 0.08, 2, 20],
  ['freeze', 0.04, 2, 20],
  ['holdUpgrade', 0.04, 2, 15],
  ['protectMachine', 0.06, 2, 15],
  ['loseRestoredEtcd', 0.02, 6, 15],
  ['cancelRestore', 0.04, 6, 15],
  ['restoreWithFullStore', 0.03, 6, 15],
];

/** Adds an operator's requests, the platform's maintenance and discovery outages to some scenarios. */
function withOperatorRequests(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 1_000_003);
  const requests = Array.from({ length: random.chance(0.25) ? random.between(1, 6) : 0 }, () => ({
    at: random.between(2 * MINUTE, 20 * MINUTE),
    kind: random.chance(0.75) ? ('repair' as const) : ('defragment' as const),
    luck: random.roll(),
  }));
  const maintenance = Array.from({ length: random.chance(0.3) ? 1 : 0 }, () => ({
    at: random.between(4 * MINUTE, 12 * MINUTE),
    kind: 'platformMaintenance' as const,
    luck: random.roll(),
  }));
  const outages = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(MINUTE, 15 * MINUTE),
    kind: 'blockDiscovery' as const,
    luck: 0,
  }));
  const races = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(4 * MINUTE, 15 * MINUTE),
    kind: random.pick(RACES) ?? 'repairAfterFault',
    luck: random.roll(),
  }));
  const pressures = Array.from({ length: random.chance(0.3) ? 1 : 0 }, () => ({
    at: random.between(6 * MINUTE, 15 * MINUTE),
    kind: random.pick(PRESSURES) ?? 'staffRestore',
    luck: random.roll(),
  }));
  const rolls = Array.from({ length: random.chance(0.2) ? 1 : 0 }, () => ({
    at: random.between(1_000, 8 * MINUTE),
    kind: 'rollPool' as const,
    luck: random.roll(),
  }));
  return {
    ...scenario,
    incidents: [
      ...scenario.incidents,
      ...requests,
      ...maintenance,
      ...outages,
      ...races,
      ...pressures,
      ...rolls,
    ].sort((a, b) => a.at - b.at),
  };
}

/** Adds an autoscaler to a scenario, and upgrades and machine faults for it to meet. */
function withAutoscaler(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 2_000_003);
  const kinds = ['changeTalos', 'changeKubernetes', 'changeConfig', 'hangMachine', 'destroyMachine'] as const;
  const others = Array.from({ length: random.between(2, 4) }, () => ({
    at: random.between(6 * MINUTE, 16 * MINUTE),
    kind: random.pick(kinds) ?? 'changeTalos',
    luck: random.roll(),
  }));
  const start = { at: random.between(1_000, 6 * MINUTE), kind: 'autoscale', luck: 0 } as const;
  return { ...scenario, incidents: [...scenario.incidents, start, ...others].sort((a, b) => a.at - b.at) };
}

/** Adds moves between providers to a scenario. A cluster's second move takes it back. */
function withMoves(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 3_000_003);
  const moves = Array.from({ length: random.between(1, 3) }, () => ({
    at: random.between(MINUTE, 15 * MINUTE),
    kind: 'move' as const,
    luck: random.roll(),
  }));
  return { ...scenario, incidents: [...scenario.incidents, ...moves].sort((a, b) => a.at - b.at) };
}

/** These set versions of Talos before 1.14. */
const SETS_TALOS: readonly IncidentKind[] = ['changeTalos', 'platformMaintenance', 'blockUpgrade'];

/** Adds rotations that replace all they can, more workers, and faults that meet their first minutes. */
function withRotations(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 5_000_003);
  const faults = [
    'rebootMachine',
    'rebootMachine',
    'hangMachine',
    'destroyMachine',
    'scaleWorkers',
    'replace',
    'restore',
  ] as const;
  const rotations = Array.from({ length: random.between(1, 2) }).flatMap(() => {
    const at = random.between(3 * MINUTE, 20 * MINUTE);
    const kind = random.chance(0.5) ? ('rotateIdentity' as const) : ('rotateCa' as const);
    const others = Array.from({ length: random.between(0, 3) }, () => ({
      at: at + random.between(0, 12 * MINUTE),
      kind: random.pick(faults) ?? 'rebootMachine',
      luck: random.roll(),
    }));
    return [{ at, kind, luck: random.roll() }, ...others];
  });
  const isNewest = !scenario.incidents.some(({ kind }) => SETS_TALOS.includes(kind));
  const clusters = scenario.clusters.map((cluster) => ({
    ...cluster,
    workers: random.between(1, 2),
    konnectivity: random.chance(0.5),
    ...(isNewest && { talosVersion: '1.14.7' }),
  }));
  return {
    ...scenario,
    clusters,
    incidents: [...scenario.incidents, ...rotations].sort((a, b) => a.at - b.at),
  };
}

/** Lets half of the first rotations replace the signing key, and adds incidents for its switch, its hour and its end. */
function withNewSigningKey(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 5_500_003);
  const first = scenario.incidents.find(({ kind }) => kind === 'rotateCa' || kind === 'rotateIdentity');
  if (first === undefined || random.chance(0.5)) {
    return scenario;
  }
  const kinds = [
    'restore',
    'restoreOldThenLose',
    'move',
    'badConfig',
    'pause',
    'destroyMachine',
    'replace',
    'resize',
    'crashApiServer',
    'deaths',
    'freezes',
  ] as const;
  const others = Array.from({ length: random.between(1, 4) }, () => ({
    at: first.at + random.between(0, 20 * MINUTE) + (random.chance(0.5) ? 60 * MINUTE : 0),
    kind: random.pick(kinds) ?? 'restore',
    luck: random.roll(),
  }));
  const incidents = scenario.incidents.map((one) =>
    one === first ? { ...one, kind: 'rotateKeys' as const } : one,
  );
  return { ...scenario, incidents: [...incidents, ...others].sort((a, b) => a.at - b.at) };
}

/** Makes the last cluster a one-machine one, and gives it a Talos patch release. */
function withPatch(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 7_000_003);
  const patch = {
    at: random.between(6 * MINUTE, 20 * MINUTE),
    kind: 'patchByReplacement',
    luck: random.roll(),
  } as const;
  const clusters = scenario.clusters.map((cluster, index, { length }) =>
    index === length - 1 ? { ...cluster, size: 'xs', isHidden: random.chance(0.5) } : cluster,
  );
  return { ...scenario, clusters, incidents: [...scenario.incidents, patch].sort((a, b) => a.at - b.at) };
}

/** Adds an operator's retries to some of the scenarios whose clusters start with the oldest Talos. */
function withStaffRetry(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 9_000_003);
  if (!random.chance(0.05) || scenario.clusters.some(({ talosVersion }) => talosVersion !== undefined)) {
    return scenario;
  }
  const retry = {
    at: random.between(6 * MINUTE, 15 * MINUTE),
    kind: 'staffRetry',
    luck: random.roll(),
  } as const;
  return { ...scenario, incidents: [...scenario.incidents, retry].sort((a, b) => a.at - b.at) };
}

/** Adds a bad release or a bad patch to some scenarios, and a resize just after it to half of those. */
function withBadChange(scenario: Scenario, isForced: boolean): Scenario {
  const random = new SeededRandom(scenario.seed + 11_000_003);
  if (!random.chance(0.15) && !isForced) {
    return scenario;
  }
  const at = random.between(5 * MINUTE, 20 * MINUTE);
  const luck = random.roll();
  const change = { at, kind: random.chance(0.6) ? 'badRelease' : 'badPatch', luck } as const;
  const resize = random.chance(0.5) ? [{ at: at + 1, kind: 'resize', luck: random.roll() } as const] : [];
  return { ...scenario, incidents: [...scenario.incidents, change, ...resize].sort((a, b) => a.at - b.at) };
}

const SPOILS: readonly IncidentKind[] = ['badRelease', 'badPatch'];
const GIVES_UP = [
  'abortUpgrade',
  'withdrawRelease',
  'returnToRelease',
  'crashApiServer',
  'refuseRollbacks',
] as const;

/** Lets people give some Talos upgrades up, and leaves most bad changes uncorrected. */
function withGivingUp(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 23_000_003);
  const chances: Partial<Record<IncidentKind, number>> = { badRelease: 0.25, changeTalos: 0.05 };
  const added = scenario.incidents.flatMap(({ at, kind, luck }) =>
    // The same luck chooses the same cluster.
    GIVES_UP.filter(() => random.chance(chances[kind] ?? 0)).map((next) => ({
      at: at + 1_000 + Math.floor(random.roll() ** 2 * 15 * MINUTE),
      kind: next,
      luck,
    })),
  );
  return {
    ...scenario,
    ...(scenario.incidents.some(({ kind }) => SPOILS.includes(kind)) && drawAftermath(random)),
    incidents: [...scenario.incidents, ...added].sort((a, b) => a.at - b.at),
  };
}

/** Lets some bad changes crash only the leading controller manager. Apply it last, because other layers read their kinds. */
function withLeaderCrash(scenario: Scenario): Scenario {
  if (!new SeededRandom(scenario.seed + 29_000_003).chance(0.2)) {
    return scenario;
  }
  const kinds: Partial<Record<IncidentKind, IncidentKind>> = {
    badRelease: 'leaderRelease',
    badPatch: 'leaderPatch',
  };
  return {
    ...scenario,
    incidents: scenario.incidents.map((one) => ({ ...one, kind: kinds[one.kind] ?? one.kind })),
  };
}

function withOverload(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 13_000_003);
  const overloads = (['slowServers', 'fullQueue'] as const).flatMap((kind) =>
    random.chance(0.1) ? { at: random.between(0, 20 * MINUTE), kind, luck: random.roll() } : [],
  );
  return { ...scenario, incidents: [...scenario.incidents, ...overloads].sort((a, b) => a.at - b.at) };
}

function withEpisodes(scenario: Scenario, random: SeededRandom): Scenario {
  const episodes = EPISODES.filter(([, chance]) => random.chance(chance)).map(([kind, , from, until]) => ({
    at: random.between(from * MINUTE + 1_000, until * MINUTE),
    kind,
    luck: random.roll(),
  }));
  return { ...scenario, incidents: [...scenario.incidents, ...episodes].sort((a, b) => a.at - b.at) };
}

/** Adds the conversion of the exposed clusters to some scenarios. */
function withConversion(scenario: Scenario, isForced: boolean): Scenario {
  const random = new SeededRandom(scenario.seed + 21_000_003);
  if (!random.chance(0.08) && !isForced) {
    return scenario;
  }
  const conversion = {
    at: random.between(4 * MINUTE, 15 * MINUTE),
    kind: 'convertClusters',
    luck: 0,
  } as const;
  return { ...scenario, incidents: [...scenario.incidents, conversion].sort((a, b) => a.at - b.at) };
}

/** Lets a control plane be due for its renewal in some scenarios. */
function withOldMachines(scenario: Scenario, isForced: boolean): Scenario {
  const random = new SeededRandom(scenario.seed + 37_000_003);
  if (!random.chance(0.12) && !isForced) {
    return scenario;
  }
  const aging = {
    at: random.between(3 * MINUTE, 15 * MINUTE),
    kind: 'ageControlPlane',
    luck: random.roll(),
  } as const;
  return { ...scenario, incidents: [...scenario.incidents, aging].sort((a, b) => a.at - b.at) };
}

/** The random scenarios of `count` seeds, from `first` on. Some have moves, an autoscaler, full rotations, held removals or an upgrade by replacement; the options give all of them one. */
export function drawScenarios(
  first: number,
  count: number,
  {
    autoscaled = false,
    moved = false,
    rotated = false,
    dataDisks = false,
    departures = false,
    patched = false,
    spoiled = false,
    converted = false,
    aged = false,
    expiring = false,
  } = {},
): NamedScenario[] {
  return Array.from({ length: count }, (_, index) => {
    const seed = first + index;
    const random = new SeededRandom(seed + 4_000_003);
    let scenario = withOperatorRequests(drawScenario(seed));
    if (random.chance(0.2) || moved) {
      scenario = withMoves(scenario);
    }
    if (random.chance(0.1) || autoscaled) {
      scenario = withAutoscaler(scenario);
    }
    scenario = withEpisodes(scenario, random);
    if (random.chance(0.15) || rotated) {
      scenario = withNewSigningKey(withRotations(scenario));
    }
    if (random.chance(0.25) || dataDisks) {
      scenario = { ...scenario, dataDisks: true };
    }
    if (random.chance(0.25) || departures) {
      scenario = withDepartures(scenario);
    }
    if (random.chance(0.15) || patched) {
      scenario = withPatch(scenario);
    }
    scenario = withOverload(withBadChange(withStaffRetry(scenario), spoiled));
    scenario = withExpiry(withGivingUp(withConversion(scenario, converted)), expiring);
    return { name: `seed ${seed}`, scenario: withLeaderCrash(withOldMachines(scenario, aged)) };
  });
}

function drawScenario(seed: number): Scenario {
  const random = new SeededRandom(seed);
  const clusters = Array.from({ length: random.chance(0.5) ? 2 : 1 }, () => ({
    size: random.pick(FIRST_SIZES) ?? 'm',
    workers: random.chance(0.3) ? 1 : 0,
  }));
  const troubledMs = random.pick(TROUBLED_MS) ?? MINUTE;
  // A few repeated kinds of incident find more bugs than a mix of all.
  const kinds = Array.from({ length: random.between(2, 5) }, () => random.pick(TROUBLES) ?? 'resize');
  const incidents = Array.from({ length: random.between(1, 12) }, () => ({
    at: random.between(0, troubledMs),
    kind: random.pick(kinds) ?? 'resize',
    luck: random.roll(),
  }));
  const lagMs = random.pick(LAGS_MS) ?? 1_000;
  // Added to the other incidents, because upgrades matter most when combined with them.
  const upgrades = Array.from({ length: random.chance(0.3) ? random.between(1, 4) : 0 }, () => ({
    at: random.between(MINUTE, troubledMs),
    kind: random.chance(0.7) ? ('changeKubernetes' as const) : ('lateParts' as const),
    luck: random.roll(),
  }));
  const losses = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(10 * MINUTE, 30 * MINUTE),
    kind: random.chance(0.7) ? ('loseControlPlane' as const) : ('restore' as const),
    luck: random.roll(),
  }));
  const rotations = Array.from({ length: random.chance(0.15) ? random.between(1, 2) : 0 }, () => ({
    at: random.between(2 * MINUTE, troubledMs),
    kind: 'rotateCa' as const,
    luck: random.roll(),
  }));
  const partial = Array.from({ length: random.chance(0.3) ? random.between(1, 3) : 0 }, () => ({
    at: random.between(4 * MINUTE, 15 * MINUTE),
    kind: random.pick(Object.keys(PARTIAL_FAULTS) as PartialFault[]) ?? 'hangTalosApi',
    luck: random.roll(),
  }));
  const misleading = Array.from({ length: random.chance(0.3) ? random.between(1, 2) : 0 }, () => ({
    at: random.between(6 * MINUTE, 20 * MINUTE),
    kind: random.pick(Object.keys(MISLEADING_FAULTS) as MisleadingFault[]) ?? 'blockNode',
    luck: random.roll(),
  }));
  const oldRestores = Array.from({ length: random.chance(0.08) ? 1 : 0 }, () => ({
    at: random.between(11 * MINUTE, 30 * MINUTE),
    kind: 'restoreOldThenLose' as const,
    luck: random.roll(),
  }));
  return {
    seed,
    lagMs,
    clusters,
    incidents: [
      ...incidents,
      ...upgrades,
      ...losses,
      ...rotations,
      ...partial,
      ...misleading,
      ...oldRestores,
    ].sort((a, b) => a.at - b.at),
  };
}
