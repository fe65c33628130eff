/** `npm run test:world`: runs many simulations, reports their speed and every failure, and prints the first step by step. */
import { inspect, parseArgs } from 'node:util';
import { catchMutant, runGuardedMutant } from './catch-mutant';
import { drawScenarios } from './draw-scenarios';
import { Exemptions } from './exemptions';
import { runFleetOutage } from './fleet-outage';
import { isMutant, MUTANT_NAMES, withMutant } from './mutants';
import { REGRESSION_SCENARIOS } from './regression-scenarios';
import { replays } from './replay-invariant';
import { Report } from './report';
import { Simulation, type NamedScenario, type Scenario } from './scenario';
import { shrink } from './shrink';
import { ALL_REPLACEMENT_SCENARIOS } from './replacements/replacement-scenarios';
import { drawRollouts } from './rollouts/draw-rollouts';
import { IDLE_SCENARIOS } from './lifetimes/idle-scenarios';

const USAGE = `npm run test:world -- [--seed N] [--histories M] [--mutant NAME] [--mutants] [--course JSON] [--all] [--autoscaled] [--moved] [--rotated] [--data-disks] [--departures] [--patched] [--spoiled] [--converted] [--aged] [--expiring] [--idle] [--rollouts] [--replacements] [--bundles] [--json]

  --seed       the first seed; default: the regression scenarios, then seeds from 1
  --histories  number of runs (default: 1 with --seed, else 300)
  --mutant     run with a deliberately broken rule: ${MUTANT_NAMES.join(', ')}
  --mutants    also check that every mutant is detected
  --course     replay a printed scenario
  --all        do not shrink the first failure
  --autoscaled  give every drawn run an autoscaled pool, not only some
  --moved      give every drawn run moves between providers, not only some
  --rotated    give every drawn run rotations of all tokens, not only some
  --data-disks  give the workers of every drawn run data disks, not only of some
  --departures  give every drawn run a worker's removal that is held or withdrawn, not only some
  --patched    give every drawn run an upgrade by replacement, not only some
  --converted  give every drawn run a conversion to hidden nodes, not only some
  --aged       give every drawn run a control plane that is due for its renewal, not only some
  --expiring   give every drawn run a cluster with a lifetime, not only some
  --idle       instead, run the scenarios in which nobody touches the clusters for months
  --rollouts   instead, draw runs with a staged rollout of a config, a patch or versions over two tenants
  --spoiled    give every drawn run a bad release or a bad patch, not only some
  --replacements  instead, run each way to replace a machine, in each phase, with each fault and then each
               command; --seed and --histories choose a range of these cases
  --bundles    also check that a support bundle replays the first plan of each kind in a run
  --json       print one line of JSON for each scenario and mutant, and nothing else
  --fleet-outage  instead, cut 50 clusters off for two hours and print the outcome`;

const LINES = 60;

export async function main(words: readonly string[]): Promise<number> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...words],
    options: {
      seed: text,
      histories: text,
      mutant: text,
      course: text,
      'fleet-outage': { type: 'boolean' },
      all: { type: 'boolean' },
      autoscaled: { type: 'boolean' },
      moved: { type: 'boolean' },
      rotated: { type: 'boolean' },
      'data-disks': { type: 'boolean' },
      departures: { type: 'boolean' },
      patched: { type: 'boolean' },
      spoiled: { type: 'boolean' },
      converted: { type: 'boolean' },
      aged: { type: 'boolean' },
      expiring: { type: 'boolean' },
      idle: { type: 'boolean' },
      rollouts: { type: 'boolean' },
      replacements: { type: 'boolean' },
      bundles: { type: 'boolean' },
      mutants: { type: 'boolean' },
      json: { type: 'boolean' },
    },
  });
  if (values['fleet-outage'] === true) {
    console.log(JSON.stringify(await runFleetOutage()));
    return 0;
  }
  const seed = Number(values.seed ?? 1);
  const histories = Number(values.histories ?? (values.seed === undefined ? 300 : 1));
  const { mutant } = values;
  if (
    !Number.isInteger(seed) ||
    !Number.isInteger(histories) ||
    (mutant !== undefined && !isMutant(mutant))
  ) {
    console.error(USAGE);
    return 2;
  }
  const regressions = values.seed === undefined ? REGRESSION_SCENARIOS : [];
  const drawn = drawScenarios(seed, histories, { ...values, dataDisks: values['data-disks'] });
  const usual = values.idle === true ? IDLE_SCENARIOS : [...regressions, ...drawn];
  const staged = values.rollouts === true ? drawRollouts(seed, histories) : usual;
  const listed = values.replacements === true ? listReplacements(values) : staged;
  const scenarios =
    values.course === undefined
      ? listed
      : [{ name: 'the replayed scenario', scenario: JSON.parse(values.course) as Scenario }];
  if (scenarios.length === 0 && values.mutants !== true) {
    console.error('--seed and --histories choose no run.\n0 passed, 1 failed');
    return 2;
  }
  replays.isEnabled = values.bundles === true;
  const report = new Report(values.json === true);
  const shrinks = values.all !== true && values.json !== true;
  const run = (): Promise<void> => runAll(scenarios, report, shrinks);
  await (mutant === undefined ? run() : withMutant(mutant, run));
  if (values.mutants === true && mutant === undefined) {
    for (const name of MUTANT_NAMES) {
      report.add(await catchMutant(name));
    }
    report.add(await runGuardedMutant());
  }
  report.say(`${report.passed} passed, ${report.failed} failed`);
  return report.failed === 0 ? 0 : 1;
}

function listReplacements({ seed = '1', histories = 'Infinity' }): readonly NamedScenario[] {
  const first = Number(seed) - 1;
  return ALL_REPLACEMENT_SCENARIOS.slice(first, first + Number(histories));
}

const replayOf = (scenario: Scenario): string =>
  `Replay: npm run test:world -- ${replays.isEnabled ? '--bundles ' : ''}--course '${JSON.stringify(scenario)}'`;

async function runAll(scenarios: readonly NamedScenario[], report: Report, shrinks: boolean): Promise<void> {
  const started = performance.now();
  const used = process.cpuUsage();
  const exemptions = new Exemptions();
  for (const { name, scenario } of scenarios) {
    try {
      const { broken, world } = await Simulation.run(scenario);
      exemptions.add(world.exemptions);
      if (broken === undefined) {
        report.add({ name, exemptions: world.exemptions.applied, replayedPlans: replays.kinds.size });
      } else {
        const isShrunk = shrinks && report.failed === 0;
        const details = isShrunk ? await describeShrunk(scenario, broken) : replayOf(scenario);
        report.add({ name, failure: `${broken}\n${details}` });
      }
    } catch (error) {
      report.add({ name, failure: `${inspect(error)}\n${replayOf(scenario)}` });
    }
  }
  const { user, system } = process.cpuUsage(used);
  const perCore = Math.round((scenarios.length * 60e6) / Math.max(1, user + system));
  const seconds = (performance.now() - started) / 1000;
  report.say(exemptions.describe());
  report.say(`${scenarios.length} runs in ${seconds.toFixed(1)} s: ${perCore} per minute and core`);
}

async function describeShrunk(scenario: Scenario, broken: string): Promise<string> {
  const short = await shrink(scenario, broken);
  const { broken: inShort = '', world } = await Simulation.run(short);
  const left = world.log.length - LINES;
  const log = [...(left > 0 ? [`   ... ${left} lines before`] : []), ...world.log.slice(-LINES)];
  return ['After shrinking:', '', inShort, '', ...log, '', replayOf(short)].join('\n');
}
