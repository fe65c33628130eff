/** Specs run the simulation in a separate process: Jest's promises are twice as slow, and the simulation replaces `Date`. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Result } from '../report';

const MAIN = path.join(__dirname, '../main.cjs');

/** Only ends what hangs. A test that is run alone also waits for the scenarios before its own. */
export const LIMIT_MS = 600_000;

export function outputOf(...flags: readonly string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, [MAIN, ...flags], { encoding: 'utf8' });
  return stdout + stderr;
}

/** Starts one process for the tests of a file. The returned function waits for the result with the given name. */
export function useSimulation(...flags: readonly string[]): (name: string) => Promise<Result> {
  const results = new Map<string, Result>();
  let child: ChildProcess;
  let lines: AsyncIterator<string>;
  beforeAll(() => {
    const started = spawn(process.execPath, [MAIN, '--json', ...flags], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    child = started;
    lines = createInterface(started.stdout)[Symbol.asyncIterator]();
  });
  afterAll(() => void child.kill());
  return async (name) => {
    while (!results.has(name)) {
      const line = await lines.next();
      if (line.done === true) {
        throw new Error(`the simulation ended without a result for: ${name}`);
      }
      const result = JSON.parse(line.value) as Result;
      results.set(result.name, result);
    }
    return results.get(name)!;
  };
}
