/** Compares the validation of component flags with the real programs: a refused value makes one exit, and no other does. */
import fc from 'fast-check';
import path from 'node:path';
import { SupervisedProcess } from '../../src/platform/supervised-process';
import { renderComponent } from '../../src/simulator/control-plane/render-component';
import { toArguments } from '../../src/simulator/control-plane/extra-args';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { ApiClient } from '../../src/simulator/control-plane/api-client';
import { FLAG_CASES, flagsOf, isAdmitted } from '../fixtures/component-flags';
import { freePort } from '../support/free-port';
import { renderConfig, temporaryDirectory, until } from '../support/simulated-cloud';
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
  { talosMinor = 13, config = server.config } = {},
): Promise<string> {
  const { dir, remove } = temporaryDirectory();
  const port = await freePort();
  const isApi = name === 'kube-apiserver';
  const upstreamUrl = isApi ? server.etcdUrl : `https://${server.endpoint}`;
  const args = await renderComponent(name, config, { dir, port, upstreamUrl, talosMinor });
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

test('a watch without a resource version lists the objects of a quiet resource, whichever etcd was found', async () => {
  const watch = '/api/v1/services?watch=1&fieldSelector=metadata.name=kubernetes&timeoutSeconds=5';
  await until('the Service exists', () =>
    server.admin.call('GET', '/api/v1/namespaces/default/services/kubernetes'),
  );
  // The watch cache of Services does not see this revision.
  await server.admin.call('POST', '/api/v1/namespaces/default/configmaps', {
    metadata: { generateName: 'later-' },
  });
  expect(await server.admin.call('GET', watch)).toMatchObject({ type: 'ADDED', object: { kind: 'Service' } });
});

describe('the flags that Talos adds', () => {
  // The cases above run with those of Talos 1.13.
  const minors = IS_SOAK ? [8, 9, 10, 11, 12, 13, 14] : [14];
  const runs = minors.flatMap((minor) => [
    ['kube-apiserver', minor] as const,
    ['kube-scheduler', minor] as const,
  ]);

  test.each(runs)('%s runs with those of Talos 1.%i', async (name, talosMinor) => {
    expect(await start(name, {}, { talosMinor })).toBe('runs');
  });

  const withNodeMask = (talosVersion: string) => {
    const content = 'cluster: {controllerManager: {extraArgs: {node-cidr-mask-size: "26"}}}';
    const patches = [{ name: 'mask', weight: 1, origin: 'tenant' as const, content }];
    return checkConfig(renderConfig(server.secrets, 'cp-1', { talosVersion, patches }), 14).config;
  };

  test('on Talos 1.14, the controller manager exits with node-cidr-mask-size, and runs as Quorate renders it', async () => {
    const on14 = (rendered: string): Promise<string> =>
      start('kube-controller-manager', {}, { talosMinor: 14, config: withNodeMask(rendered) });
    expect(await on14('1.13.9')).toContain('--node-cidr-mask-size');
    expect(await on14('1.14.2')).toBe('runs');
  });

  test.each([
    ['apiServer', { 'disable-admission-plugins': 'NodeRestriction' }],
    ['apiServer', { 'admission-control': 'NamespaceLifecycle' }],
  ] as const)('with them, the %s exits on %j, which is refused', async (section, flags) => {
    expect(isAdmitted(section, flags)).toBe(false);
    expect(await start(PROGRAMS[section], flags)).toMatch(/admission/);
  });
});
