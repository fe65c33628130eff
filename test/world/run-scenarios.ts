/** `npm run test:world`: runs many simulations, reports their speed, and prints the first failing one step by step. */
import { parseArgs } from 'node:util';
import { runFleetOutage } from './fleet-outage';
import { drawScenario, History, type Scenario } from './scenario';
import { KEPT } from './regression-scenarios';
import { isMutant, MUTANT_NAMES, withMutant } from './mutants';
import { shrink } from './shrink';

const USAGE = `npm run test:world -- [--seed N] [--histories M] [--mutant NAME] [--mutants] [--course JSON] [--all]

  --seed       the first seed; without it those that broke something once, then from 1
  --histories  how many seeds from there on (default: 1 with --seed, else 300)
  --mutant     with a rule broken on purpose: ${MUTANT_NAMES.join(', ')}
  --mutants    afterwards each of these, until a history notices it
  --course     one history as it was printed, shortened
  --all        go on after a failure, and make none short
  --fleet-outage  instead, cut 50 clusters off for two hours and print the outcome`;

const LINES = 60;

interface Wanted {
  readonly courses: Iterable<Scenario>;
  readonly goesOn: boolean;
}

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
      mutants: { type: 'boolean' },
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
  const courses =
    values.course !== undefined
      ? [JSON.parse(values.course) as Scenario]
      : values.seed === undefined
        ? [...KEPT, ...draw(seed, histories)]
        : draw(seed, histories);
  const run = (): Promise<number> => live({ courses, goesOn: values.all === true });
  if (mutant !== undefined) {
    return withMutant(mutant, run);
  }
  const code = await run();
  return values.mutants === true ? Math.max(code, await catchMutants()) : code;
}

function* draw(seed: number, histories: number): Generator<Scenario> {
  for (let next = seed; next < seed + histories; next++) {
    yield drawScenario(next);
  }
}

async function live({ courses, goesOn }: Wanted): Promise<number> {
  const [started, used] = [performance.now(), process.cpuUsage()];
  let lived = 0;
  const failures: string[] = [];
  for (const course of courses) {
    const { broken } = await History.live(course);
    lived += 1;
    if (broken !== undefined) {
      failures.push(`seed ${course.seed}: ${broken}`);
      if (!goesOn) {
        await tell(course, broken);
        break;
      }
      console.log(failures.at(-1));
    }
  }
  const { user, system } = process.cpuUsage(used);
  const perCore = Math.round((lived * 60e6) / (user + system));
  const seconds = (performance.now() - started) / 1000;
  console.log(`${lived} histories in ${seconds.toFixed(1)} s: ${perCore} per minute and core`);
  console.log(`${lived - failures.length} passed, ${failures.length} failed`);
  return failures.length === 0 ? 0 : 1;
}

/** The maximum number of runs to detect a mutant. */
const PATIENCE = 60;

async function catchMutants(): Promise<number> {
  let missed = 0;
  for (const mutant of MUTANT_NAMES) {
    const caught = await withMutant(mutant, async () => {
      for (const course of [...KEPT, ...draw(1, PATIENCE)]) {
        const { broken } = await History.live(course);
        if (broken !== undefined) {
          return `caught by seed ${course.seed}: ${broken}`;
        }
      }
      return undefined;
    });
    missed += caught === undefined ? 1 : 0;
    console.log(`mutant ${mutant} ${caught ?? `lived through ${PATIENCE} histories`}`);
  }
  return missed === 0 ? 0 : 1;
}

async function tell(course: Scenario, broken: string): Promise<void> {
  console.log(`seed ${course.seed} broke something: ${broken}\nMaking it short ...`);
  const short = await shrink(course, broken);
  const { broken: inShort = '', world } = await History.live(short);
  const left = world.log.length - LINES;
  console.log(`\n${inShort}\n`);
  console.log([...(left > 0 ? [`   ... ${left} lines before`] : []), ...world.log.slice(-LINES)].join('\n'));
  console.log(`\nAgain: npm run test:world -- --course '${JSON.stringify(short)}'`);
}
