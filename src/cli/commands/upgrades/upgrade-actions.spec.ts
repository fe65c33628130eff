import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

test('cluster upgrades shows allowed and refused versions, and rollout retry restarts a halted upgrade', async () => {
  const target = (version: string, more: object): object => ({
    version,
    allowed: true,
    warnings: [],
    ...more,
  });
  server
    .on('GET tenants/acme/clusters/shop/upgrades', {
      body: {
        cluster: 'shop',
        talos: {
          current: '1.13.8',
          targets: [
            target('1.15.0', {
              allowed: false,
              reason: 'It skips 1.14.',
              remedy: 'Upgrade to v1.14.0 first.',
            }),
            target('1.14.1', { warnings: [{ code: 'TALOS_CAUTION', reason: 'It failed.' }] }),
            target('1.14.0', { warnings: [{ reason: 'It is new.' }] }),
          ],
        },
        kubernetes: { current: '1.36.0', targets: [] },
      },
    })
    .on('POST tenants/acme/clusters/shop/upgrade:retry', {
      status: 202,
      body: fakeOperation({ kind: 'upgrade' }),
    });
  expect(await terminal.run('cluster', 'upgrades', 'shop')).toBe(0);
  expect(terminal.stdout).toBe(
    'Talos 1.13.8\n' +
      '  1.15.0     no  It skips 1.14. Upgrade to v1.14.0 first.\n' +
      '  1.14.1     yes It failed.\n' +
      '  1.14.0     yes It is new.\n' +
      'Kubernetes 1.36.0\n  no newer versions\n',
  );
  expect(terminal.stderr).toContain('Next: quorate cluster upgrade shop --talos 1.14.0\n');
  expect(await terminal.run('cluster', 'rollout', 'retry', 'shop')).toBe(0);
  expect(terminal.stdout).toBe('upgrade shop: Running (operation op-1)\n');
});

test('upgrading to the current versions changes nothing', async () => {
  const plan = {
    cluster: 'shop',
    allowed: true,
    operations: [],
    warnings: [],
    effects: [],
    machines: [{ name: 'shop-cp-1' }],
  };
  server
    .on('POST tenants/acme/clusters/shop/upgrade:plan', { body: plan })
    .on('POST tenants/acme/clusters/shop/upgrade:start', {
      status: 202,
      body: { ...fakeOperation({ state: 'Succeeded' }), unchanged: true, warnings: [], halts: [] },
    })
    .on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, conditions: [] } });
  const told = async (...flags: string[]): Promise<string> => {
    expect(await terminal.run('cluster', 'upgrade', 'shop', '--kubernetes', '1.36.0', ...flags)).toBe(0);
    return terminal.stdout;
  };
  expect(await told('--dry-run')).toBe('shop: already on these versions\n');
  expect(await told()).toBe('shop: unchanged, Ready\n');
});

test.each([
  ['a terminal', '--kubernetes v1.37.1', 'no', { questions: 1, sent: [] }],
  ['a terminal', '--kubernetes v1.37.1', 'yes', { questions: 1, sent: ['?accept=minor'] }],
  ['a terminal', '--kubernetes v1.37.1 --yes', '', { questions: 0, sent: ['?accept=minor'] }],
  ['a terminal', '--kubernetes v1.37.1 --accept minor', '', { questions: 0, sent: ['?accept=minor'] }],
  ['a terminal', '--kubernetes v1.36.4', '', { questions: 0, sent: [''] }],
  ['a terminal', '--kubernetes v1.37.1 --dry-run', '', { questions: 0, sent: [] }],
  ['a pipe', '--kubernetes v1.37.1', '', { questions: 0, sent: [''] }],
  ['a pipe', '--kubernetes v1.37.1 --yes', '', { questions: 0, sent: ['?accept=minor'] }],
  ['a pipe', '--kubernetes v1.37.1 --accept minor', '', { questions: 0, sent: ['?accept=minor'] }],
])('on %s, upgrade %s with the answer "%s" gives %j', async (input, flags, answer, expected) => {
  Object.assign(terminal, { stdinIsTty: input === 'a terminal', stderrIsTty: true, answers: [answer] });
  const effects = flags.includes('v1.37') ? [{ kind: 'minor', what: 'Kubernetes 1.36 to 1.37' }] : [];
  server
    .on('POST tenants/acme/clusters/shop/upgrade:plan', {
      body: { cluster: 'shop', allowed: true, operations: [], warnings: [], consequences: [], effects },
    })
    .on('POST tenants/acme/clusters/shop/upgrade:start', { body: { ...fakeOperation(), warnings: [] } });
  await terminal.run('cluster', 'upgrade', 'shop', ...flags.split(' '));
  const sent = server.asked.flatMap(({ path }) => path.split(':start').slice(1));
  expect({ questions: terminal.questions.length, sent }).toEqual(expected);
});

test('cluster upgrade --dry-run fails for a refused upgrade, and shows no rollout', async () => {
  server.on('POST tenants/acme/clusters/shop/upgrade:plan', {
    body: {
      cluster: 'shop',
      allowed: false,
      refusal: { code: 'CHANGE_REFUSED', message: 'the change is refused' },
      violations: [
        { path: 'Cluster.talos.version', reason: 'It is a downgrade', remedy: 'Use v1.13.9 or newer.' },
      ],
      warnings: [],
      operations: ['upgrade'],
      checks: [{ name: 'EtcdHealthy', status: 'passed', message: '' }],
      consequences: [],
      effects: [],
      machines: [{ name: 'shop-cp-1', reboots: true }],
    },
  });
  expect(await terminal.run('cluster', 'upgrade', 'shop', '--dry-run', '--talos', 'v1.13.8')).toBe(5);
  expect(terminal.stdout).toBe(
    'shop: refused\nErrors\n  --talos: It is a downgrade. Use v1.13.9 or newer.\n',
  );
  expect(terminal.stderr).toContain('Error: the change is refused');
});

test.each([
  [[], 'Next: quorate cluster upgrade shop --kubernetes 1.36.0\n'],
  [[{ version: '1.14.7', allowed: true, warnings: [{ code: 'TALOS_CAUTION', reason: 'It failed.' }] }], ''],
  [
    [2, 1].map((count) => ({
      version: `1.14.${6 + count}`,
      allowed: true,
      warnings: Array.from({ length: count }, () => ({ code: 'TALOS_CAUTION', reason: 'It has a flaw.' })),
    })),
    'Next: quorate cluster upgrade shop --talos 1.14.7\n',
  ],
])('with the Talos targets %j, cluster upgrades advises %j', async (targets, advice) => {
  const kubernetes = { current: '1.35.0', targets: [{ version: '1.36.0', allowed: true, warnings: [] }] };
  server.on('GET tenants/acme/clusters/shop/upgrades', {
    body: { cluster: 'shop', talos: { current: '1.14.6', targets }, kubernetes },
  });
  expect([await terminal.run('cluster', 'upgrades', 'shop'), terminal.stderr]).toEqual([0, advice]);
});
