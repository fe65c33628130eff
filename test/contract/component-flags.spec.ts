/** Compares the validation of component flags with the real programs: a refused value makes one exit, and no other does. */
import fc from 'fast-check';
import path from 'node:path';
import { SupervisedProcess } from '../../src/platform/supervised-process';
import { renderComponent } from '../../src/simulator/control-plane/render-component';
import { toArguments } from '../../src/simulator/control-plane/extra-args';
import { ApiClient } from '../../src/simulator/control-plane/api-client';
import { FLAG_CASES, flagsOf, isAdmitted } from '../fixtures/component-flags';
import { freePort } from '../support/free-port';
import { temporaryDirectory, until } from '../support/simulated-cloud';
import { START_TIMEOUT_MS } from './kubernetes/test-cluster';
import { startRealApiServer, type RealApiServer } from '../support/real-kubernetes';

/** CI tries a seeded sample of the cases, and the soak run all of them. */
const IS_SOAK = process.env['QUORATE_SOAK'] === '1';
const sample = <T>(items: T[], size: number): T[] =>
  IS_SOAK || items.length <= size
    ? items
    : (fc.sample(fc.subarray(items, { minLength: size, maxLength: size }), { seed: 1, numRuns: 1 })[0] ?? []);

const PROGRAMS = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
} as const;

/** Merges cases into few command lines, because a successful start takes seconds. */
function merged(section: string, cases: readonly string[]): Record<string, string>[] {
  const batches: Record<string, string>[] = [];
  for (const flags of cases.map(flagsOf)) {
    const fits = (batch: Record<string, string>): boolean =>
      Object.entries(flags).every(([flag, value]) => (batch[flag] ?? value) === value) &&
      isAdmitted(section, { ...batch, ...flags });
    const batch = batches.find(fits);
    Object.assign(batch ?? batches[batches.push({}) - 1] ?? {}, flags);
  }
  return batches;
}

let server: RealApiServer;
beforeAll(async () => {
  server = await startRealApiServer();
}, START_TIMEOUT_MS);
afterAll(() => server.stop());

/** Returns `runs`, or the program's last lines if it exits. */
async function start(
  name: (typeof PROGRAMS)[keyof typeof PROGRAMS],
  flags: Record<string, string>,
): Promise<string> {
  const { dir, remove } = temporaryDirectory();
  const port = await freePort();
  const isApi = name === 'kube-apiserver';
  const upstreamUrl = isApi ? server.etcdUrl : `https://${server.endpoint}`;
  const args = await renderComponent(name, server.config, { dir, port, upstreamUrl });
  const own = toArguments({
    ...(isApi ? { 'etcd-prefix': `/${port}` } : { 'leader-elect': 'false' }),
    ...flags,
  });
  const lines: string[] = [];
  const program = new SupervisedProcess([path.join(server.binaries, name), ...args, ...own], (line) =>
    lines.push(line),
  );
  const client = await ApiClient.create(server.config, port);
  // The controller manager is healthy before it has started its controllers.
  const isUp = async (): Promise<boolean> =>
    name === 'kube-controller-manager'
      ? lines.some((line) => /Caches are synced.*garbage collector/.test(line))
      : client.probe('/readyz');
  try {
    await until(`${name} is ready or exits`, async () => !program.running || isUp(), START_TIMEOUT_MS);
    return program.running
      ? 'runs'
      : lines
          .filter((line) => /rror|^[EF]\d/.test(line))
          .slice(-3)
          .join('\n');
  } finally {
    client.close();
    await program.stop('kill');
    remove();
  }
}

describe.each(Object.keys(PROGRAMS) as (keyof typeof PROGRAMS)[])('%s', (section) => {
  const admitted = FLAG_CASES[section].filter((text) => isAdmitted(section, flagsOf(text)));
  const refused = FLAG_CASES[section].filter((text) => !admitted.includes(text));

  test.each(sample(refused, 6))('the refused %s makes the program exit', async (text) => {
    expect(await start(PROGRAMS[section], flagsOf(text))).not.toBe('runs');
  });

  test.each(sample(merged(section, admitted), 1))(
    'the program runs with the admitted flags %j',
    async (flags) => {
      expect(await start(PROGRAMS[section], flags)).toBe('runs');
    },
  );
});
