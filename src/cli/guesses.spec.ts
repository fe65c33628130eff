/** What a newcomer types who knows kubectl, gcloud and doctl, but has read no help. */
import type { FakeApiServer } from '../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../test/fakes/cli';
import type { FakeTerminal } from '../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const SHOP = 'tenants/acme/clusters/shop';

/** A command ends at the first route that the fake server does not know. */
async function requestsOf(line: string): Promise<string[]> {
  const earlier = server.asked.length;
  expect([line, await terminal.run(...line.split(' '))]).not.toEqual([line, 2]);
  return server.asked.slice(earlier).map(({ method, path }) => `${method} ${path.split('?')[0] ?? ''}`);
}

test.each([
  ['cluster ls', 'GET tenants/acme/clusters'],
  ['cluster status shop', `GET ${SHOP}`],
  ['cluster logs shop', `GET ${SHOP}/logs`],
  ['cluster upgrade shop --kubernetes 1.36.8', `POST ${SHOP}/upgrade:plan`],
  ['cluster pool list shop', `GET ${SHOP}`],
  ['cluster pool add shop batch --class small --min 1 --max 5', `POST ${SHOP}:add-pool`],
  ['backup create shop', `POST ${SHOP}:back-up`],
  ['version', 'GET openapi.json'],
  ['whoami', 'GET whoami'],
  ['clusters list', 'GET tenants/acme/clusters'],
  ['operations list', 'GET tenants/acme/operations'],
  ['cluster pools list shop', `GET ${SHOP}`],
  ['cluster pool create shop batch --class small', `POST ${SHOP}:add-pool`],
  ['kubeconfig shop', `POST ${SHOP}/kubeconfig`],
  ['cluster describe shop', `GET ${SHOP}`],
  ['cluster events shop', `GET ${SHOP}/timeline`],
  ['cluster pool scale shop general --count 3', `POST ${SHOP}:scale`],
])('the guess "%s" sends %s', async (line, request) => {
  expect(await requestsOf(line)).toContain(request);
});

test.each([
  ['cluster node-pool list shop', 'cluster pool list shop'],
  ['cluster label shop team=web', 'cluster set labels shop team=web'],
  ['get clusters', 'cluster list'],
  ['backup list shop', 'backup list --cluster shop'],
  ['cluster get-credentials shop', 'cluster kubeconfig shop --merge'],
  ['cluster template export shop', 'template export shop'],
  ['cluster update shop --size m', 'cluster resize shop m'],
  ['cluster update shop --size 3', 'cluster pool scale shop POOL 3'],
  ['node-pools list --cluster shop', 'cluster pool list shop'],
  ['cluster template export -c shop', 'template export shop'],
  ['cluster kubeconfig save shop', 'cluster kubeconfig shop --merge'],
  ['cluster resize shop --num-nodes 3', 'cluster pool scale shop POOL 3'],
  ['cluster get-upgrades shop', 'cluster upgrades shop'],
  ['options sizes', 'options'],
  ['account get', 'whoami'],
  ['auth status', 'whoami'],
  ['logs shop', 'cluster logs shop'],
  ['describe cluster/shop', 'cluster describe shop'],
  ['logs cluster shop', 'cluster logs shop'],
  ['operation wait op-1', 'operation watch op-1'],
  ['apply -f shop.yaml', 'template sync -f shop.yaml'],
  ['apply -f shop.yaml --dry-run', 'template sync -f shop.yaml --dry-run'],
  ['apply --dry-run=server -f shop.yaml', 'template sync -f shop.yaml --dry-run'],
  ['cluster update shop --size m --dry-run', 'cluster resize shop m --dry-run'],
  ['cluster update shop --dry-run --talos v1.13.9', 'cluster upgrade shop --talos v1.13.9 --dry-run'],
  ['cluster label shop team=web --dry-run', 'cluster set labels shop team=web --dry-run'],
])('the guess "%s" changes nothing and suggests "%s", which runs', async (line, next) => {
  expect(await terminal.run(...line.split(' '))).toBe(2);
  expect(terminal.stderr).toContain(`Next: quorate ${next}\n`);
  expect(server.asked).toEqual([]);
  expect(await requestsOf(next)).not.toEqual([]);
});

test.each(['cluster wait shop', 'wait shop', 'wait --for=condition=Ready cluster/shop'])(
  'the guess "%s" suggests waiting for the exported template',
  async (line) => {
    expect(await terminal.run(...line.split(' '))).toBe(2);
    expect(terminal.stderr).toContain(
      'Next: quorate template export shop | quorate template status -f - --wait\n',
    );
  },
);

test.each(['kubernetes cluster list', 'container clusters list'])(
  'the guess "%s" suggests the commands for clusters',
  async (line) => {
    expect(await terminal.run(...line.split(' '))).toBe(2);
    expect(terminal.stderr).toContain('Next: quorate cluster --help\n');
  },
);

test.each([
  ['cluster list --json', 'use --output json instead of --json'],
  ['cluster list --format=json', 'use --output instead of --format'],
  ['cluster delete shop --force', 'use --yes instead of --force'],
  ['cluster list -n acme', 'use --tenant instead of -n'],
  ['cluster create shop --cluster-version 1.36', 'use --kubernetes instead of --cluster-version'],
  ['cluster list --force', 'quorate cluster list --help'],
  ['cluster pause shop --reason --json --nonsense', 'quorate cluster pause --help'],
])('the flag in "%s" changes nothing, and gets the hint "%s"', async (line, next) => {
  expect(await terminal.run(...line.split(' '))).toBe(2);
  expect(terminal.stderr).toContain(`Next: ${next}\n`);
  expect(server.asked).toEqual([]);
});

test('a reason of "--version" reaches the server', async () => {
  await requestsOf('cluster pause shop --reason --version');
  expect(server.asked.at(-1)?.body).toMatchObject({ reason: '--version' });
});

describe.each(['--workers', '--count', '--size'])('a number of workers as %s', (flag) => {
  const ofPools: [string, object][] = [
    ['pool add shop general --class small', { size: 3 }],
    ['pool scale shop general', { machines: { general: 3 } }],
    ['pool autoscale shop general', { machines: { general: 3 }, autoscale: { general: null } }],
  ];
  const ofClusters: [string, object][] = [
    ['create shop', { workers: 3, size: 'xs' }],
    ['scale shop', { machines: { general: 3 } }],
  ];
  // The size of a cluster is that of its control plane.
  test.each(flag === '--size' ? ofPools : [...ofPools, ...ofClusters])(
    'works with cluster %s',
    async (line, body) => {
      server.on(`GET ${SHOP}`, { body: { ...CLUSTER, pools: [{ name: 'general' }] } });
      await requestsOf(`cluster ${line} ${flag} 3`);
      expect(server.asked.at(-1)?.body).toMatchObject(body);
    },
  );
});

test.each(['', ' 2 --workers 3'])('pool scale with the counts "%s" is a usage error', async (counts) => {
  expect(await terminal.run(...`cluster pool scale shop general${counts}`.split(' '))).toBe(2);
  expect(terminal.stderr).toContain('Next: quorate cluster pool scale shop general COUNT');
});

test.each([
  ['cluster pool scale shop general --dry-run', 'cluster pool scale shop general COUNT --dry-run'],
  ['delete -f shop.yaml --dry-run', 'template delete --help'],
  ['delete cluster shop --dry-run', 'cluster delete --help'],
])('the hint for "%s" changes nothing either: "%s"', async (line, next) => {
  expect(await terminal.run(...line.split(' '))).toBe(2);
  expect(terminal.stderr).toContain(`Next: quorate ${next}\n`);
});

test('the help of cluster scale leaves workers to pool scale', async () => {
  await terminal.run('cluster', 'scale', '--help');
  expect(terminal.stdout).not.toContain('--workers');
  expect(terminal.stdout).toMatch(/For\s+workers,\s+use\s+quorate\s+cluster\s+pool\s+scale/);
});
