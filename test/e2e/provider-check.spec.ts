/** Runs the provider conformance check against the bundled agent. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { startDataCenter, temporaryDirectory } from '../support/simulated-cloud';

const ROOT = path.resolve(__dirname, '../..');
const PROGRAM = path.join(ROOT, 'bin/quorate-provider-check.mjs');
const AGENT = [process.execPath, path.join(ROOT, 'dist/agent/main.js')];

test('the simulated provider passes every provider contract check', async () => {
  const { dir, remove } = temporaryDirectory();
  // A machine takes longer to boot than its request's lease lasts.
  const cloud = await startDataCenter(dir, { latencyMs: 1_500 });
  try {
    const env = {
      ...process.env,
      SIMULATOR_URL: cloud.url,
      SIMULATOR_TOKEN: 'test-token',
      SIMULATOR_SERVICE_ADDRESSES: '192.0.2.200-192.0.2.209',
    };
    const options = ['--lease-seconds', '1', '--certificate-seconds', '6'];
    // Rejects with the program's output if a conformance check fails.
    const { stdout } = await promisify(execFile)(PROGRAM, [...options, '--', ...AGENT], { env });
    expect(stdout).toMatch(/renews the lease .* \d+ times\n/);
    expect(stdout.match(/^kept /gm)).toHaveLength(26);
    expect(cloud.list()).toEqual([]);
  } finally {
    await cloud.stop();
    remove();
  }
});
