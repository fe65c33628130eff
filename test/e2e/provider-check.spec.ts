/** The program for those who write a provider, on the agent of this repository. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { startDataCenter, temporaryDirectory } from '../support/simulated-cloud';

const ROOT = path.resolve(__dirname, '../..');
const PROGRAM = path.join(ROOT, 'bin/quorate-provider-check.mjs');
const AGENT = [process.execPath, path.join(ROOT, 'dist/agent/main.js')];

test('the agent with simulated machines keeps every promise of the provider contract', async () => {
  const { dir, remove } = temporaryDirectory();
  // A machine boots for longer than the lease of its request.
  const cloud = await startDataCenter(dir, { latencyMs: 1_500 });
  try {
    const env = { ...process.env, SIMULATOR_URL: cloud.url, SIMULATOR_TOKEN: 'test-token' };
    const options = ['--lease-seconds', '1', '--certificate-seconds', '6'];
    // Rejects with what was printed when a promise is broken.
    const { stdout } = await promisify(execFile)(PROGRAM, [...options, '--', ...AGENT], { env });
    expect(stdout).toMatch(/renews the lease .* \d+ times\n/);
    expect(stdout.match(/^kept /gm)).toHaveLength(23);
    expect(cloud.list()).toEqual([]);
  } finally {
    await cloud.stop();
    remove();
  }
});
