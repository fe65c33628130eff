import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { LIMIT_MS } from '../support/simulation-process';
import type { Recordings } from './record-runs';
import { WORDING_SCENARIOS } from './wording-scenarios';

async function recordWith(...flags: readonly string[]): Promise<Recordings> {
  const main = path.join(__dirname, 'main.cjs');
  const { stdout } = await promisify(execFile)(process.execPath, [main, ...flags], { maxBuffer: Infinity });
  return JSON.parse(stdout) as Recordings;
}

let plain: Recordings;
let reworded: Recordings;

beforeAll(async () => {
  [plain, reworded] = await Promise.all([recordWith(), recordWith('--reworded')]);
}, LIMIT_MS);

describe.each(Object.keys(WORDING_SCENARIOS))('in a run with %s', (name) => {
  test('meaningless messages change no step, status, operation or event', () => {
    const { run } = plain.scenarios[name]!;
    expect(Object.values(run)).not.toContainEqual([]);
    expect(reworded.scenarios[name]!.run).toEqual(run);
  });

  test('no sentence of a condition, wait, stuck object, verdict or event keeps its wording', () => {
    const sentences = new Set(plain.scenarios[name]!.messages.filter((message) => message.includes(' ')));
    expect(reworded.scenarios[name]!.messages.filter((message) => sentences.has(message))).toEqual([]);
  });
});

test('a planner that reads a message takes other steps once the messages are meaningless', () => {
  expect(reworded.faulty.run.steps).not.toEqual(plain.faulty.run.steps);
});
