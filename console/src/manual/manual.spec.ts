/** Checks the navigation, the search and the links against the manual itself. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Marked, type MarkedToken } from 'marked';
import { contentsOf, readersOf, type Reader } from './contents';
import { KEYWORDS } from './keywords';
import { INDEX, resolveLink, urlOf } from './paths';
import { indexManual } from './search-index';
import { sectionsOf } from './sections';
import { manualUrlFor, PRIVATE_CA, SIGN_IN_HELP, TOPICS } from './topics';

const ROOT = join(__dirname, '../../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const paths = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.md'))
  .map((file) => `docs/${file}`)
  .concat('README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md');
const pages = new Map(paths.map((path) => [path, sectionsOf(read(path))]));
const guides = contentsOf(read(INDEX), (path) => pages.get(path));

function exists({ path, hash }: { path: string; hash: string }): boolean {
  const sections = pages.get(path);
  return sections === undefined
    ? existsSync(join(ROOT, path))
    : hash === '' || sections.some(({ id }) => `#${id}` === hash);
}

function linksOn(path: string): { path: string; hash: string }[] {
  const found: string[] = [];
  const marked = new Marked();
  void marked.walkTokens(marked.lexer(read(path)), (any) => {
    const token = any as MarkedToken;
    found.push(...(token.type === 'link' || token.type === 'image' ? [token.href] : []));
  });
  return found.filter((href) => !/^\w+:/.test(href)).map((href) => resolveLink(href, path));
}

test('a page splits at its headings into text without markup, and repeated headings get distinct IDs', () => {
  const page =
    '# Back `up`\n\nRun [it](x.md) **now**.\n\n## Limits\n\n- a <b>\n- c\n\n## Limits\n\n|H|I|\n|-|-|\n|d|`e`|\n';
  expect(sectionsOf(page)).toEqual([
    { id: 'back-up', depth: 1, title: 'Back up', text: 'Run it now.' },
    { id: 'limits', depth: 2, title: 'Limits', text: 'a c' },
    { id: 'limits-1', depth: 2, title: 'Limits', text: 'd · e' },
  ]);
});

test('each relative link in the manual leads to a file, and to a heading that it has', () => {
  const broken = paths.flatMap((from) =>
    linksOn(from)
      .filter((link) => !exists(link))
      .map(({ path, hash }) => `${from} -> ${path}${hash}`),
  );
  expect(broken).toEqual([]);
});

test('each diagram has a picture that a page shows', () => {
  const shown = new Set(paths.flatMap(linksOn).map(({ path }) => path));
  const pictures = readdirSync(join(ROOT, 'docs/diagrams')).map(
    (source) => `docs/images/${source.replace(/\.dot$/, '.svg')}`,
  );
  expect(pictures.filter((picture) => !shown.has(picture))).toEqual([]);
});

describe('the navigation', () => {
  const links = guides.flatMap(({ tasks }) => tasks).flatMap((task) => task.links);

  test('labels a link with the title of its page or section', () => {
    expect(links).toContainEqual({ label: 'Troubleshooting', url: '/manual/docs/troubleshooting.md' });
    expect(links).toContainEqual({ label: 'Quick start', url: '/manual/README.md#quick-start' });
  });

  test.each([
    ['how-to/operate.md#pause-a-cluster', ['tenant']],
    ['how-to/usage.md#bill-tenants', ['operator']],
    ['how-to/fleet-upgrades.md', ['operator']],
    ['how-to/support.md', ['tenant', 'operator']],
    ['glossary.md', []],
  ])('has %s in the guides of %j', (target, readers) => {
    expect(readersOf(guides, urlOf(`docs/${target}`))).toEqual(readers);
  });

  test('has each page, and the list of decisions has each decision', () => {
    const listed = new Set([
      ...links.map(({ url }) => url.split('#')[0]),
      ...[INDEX, ...linksOn('docs/adr/README.md').map(({ path }) => path)].map(urlOf),
    ]);
    expect(paths.filter((path) => !listed.has(urlOf(path)))).toEqual([]);
  });
});

/**
 * Everyday questions, each with the pages or sections that answer it. A path is below
 * docs/how-to, unless it begins with a slash. The questions and their answers are model-labelled.
 */
type Question = readonly [question: string, ...answers: string[]];

const TENANT_QUESTIONS: readonly Question[] = [
  ['kubeconfig', 'credentials.md', 'clusters.md#connect-with-kubectl'],
  [
    'expired kubeconfig',
    '/docs/troubleshooting.md#kubectl-fails',
    'credentials.md',
    'clusters.md#connect-with-kubectl',
  ],
  ['load balancer', 'add-ons.md#a-load-balancer', 'service-addresses.md'],
  ['upgrade', 'upgrades.md'],
  ['restore', 'backups.md'],
  ['invite a colleague', 'users.md'],
  ['delete a cluster', 'clusters.md#delete-a-cluster'],
  ['persistent volume', 'add-ons.md#storage', 'add-ons.md#local-volumes', 'data-disks.md'],
  ['ingress', 'add-ons.md#an-ingress-controller'],
  ['add a user', 'users.md#add-a-user'],
  ['billing', 'usage.md'],
  ['how much does it cost', 'usage.md#what-a-cluster-costs'],
  ['report a bug', '/docs/how-to/report-a-bug.md'],
  ['pod stuck pending', '/docs/troubleshooting.md#a-pod-stays-pending'],
  ['private registry', 'registries.md'],
  ['GPU', 'add-ons.md#gpus'],
  ['node pool', 'machines.md#add-a-worker-pool', 'pools.md'],
  ['How do I restore a backup?', 'backups.md#restore-a-backup'],
  ['how do I get rid of my old test cluster', 'clusters.md#delete-a-cluster'],
  ['spin up a new k8s cluster', 'clusters.md'],
  ['I accidentally deleted our cluster yesterday', 'clusters.md#recover-a-deleted-cluster'],
  ['add more nodes', 'machines.md', 'operate.md#resize-or-scale-a-cluster'],
  ['ssh into a node', 'talosctl.md#debug-a-worker-without-ssh'],
  ['restart a node', 'talosctl.md#reboot-a-worker'],
  ['node not ready', '/docs/troubleshooting.md#a-worker-is-notready'],
  ['ImagePullBackOff', '/docs/troubleshooting.md#a-pod-does-not-start'],
  ['external ip pending', '/docs/troubleshooting.md#a-service-has-no-external-ip-address'],
  ['I forgot my password', 'users.md#if-you-cannot-sign-in'],
  ['single sign-on with Okta', 'login.md'],
  ['read-only access for a developer', '/docs/roles.md', 'users.md'],
  ['remove an employee who left the company', 'users.md#remove-a-user'],
  ['api key for GitHub Actions', 'credentials.md#create-an-api-token'],
  ['whitelist IPs for the API server', '/docs/networking.md#authorized-networks'],
  ['update the kubernetes version', 'upgrades.md#upgrade-kubernetes'],
  ['cancel an upgrade', 'upgrades.md#pause-or-abort-an-upgrade'],
  ['make the control plane bigger', 'choose-a-size.md', 'operate.md#resize'],
  ['set a sysctl on my nodes', 'templates.md#patch-the-machine-config'],
  ['send alerts to Slack', 'notifications.md'],
  ['grafana dashboard', 'monitoring.md'],
  ['use my own bare metal servers as workers', 'machines.md'],
  ['roll back an upgrade', 'upgrades.md#roll-back-an-upgrade'],
  ['skip a fleet upgrade', 'upgrades.md#skip-a-fleet-upgrade'],
  ['restore one namespace', 'backups.md#restore-one-namespace'],
  ['move a cluster to another tenant', 'move.md#move-a-cluster-to-another-tenant'],
  ['hibernate a cluster over the weekend', 'clusters.md#stop-hibernate-rename-or-copy-a-cluster'],
  ['cluster autoscaler', 'autoscaling.md'],
  ['add taints to a node group', 'pools.md#label-and-taint-nodes'],
  ['dual stack', '/docs/networking.md#pod-subnets-and-ipv6'],
  ['our kubeconfig was stolen', 'leaks.md'],
  ['how many clusters can I have', 'usage.md#see-your-quota'],
  ['expose my app to the internet', 'first-application.md', 'add-ons.md#an-ingress-controller'],
  ['where are the api server logs', 'monitoring.md#read-logs'],
  ['etcd is full', 'etcd-maintenance.md', 'control-plane-alerts.md#controlplaneetcdnearquota'],
  ['prevent accidental deletion', 'operate.md#protect-a-cluster-from-deletion'],
  ['protect a machine', 'operate.md#lock-protect-or-replace-a-machine'],
  ['quota exceeded when creating a cluster', 'usage.md#see-your-quota'],
  [
    'kubectl logs and exec fail but the pods are running fine',
    '/docs/troubleshooting.md#workloads-do-not-run',
  ],
  [
    'How do I safely take a worker out to replace its disk?',
    'drains.md',
    'operate.md#lock-protect-or-replace',
  ],
  ['do backups include persistent volume data?', 'backups.md'],
  [
    'new node booted but never shows up in kubectl get nodes',
    '/docs/troubleshooting.md#a-worker-is-notready',
  ],
  ['restrict API server to our office IPs', '/docs/networking.md#authorized-networks'],
  [
    'upgrade stuck halfway, one node still on the old version',
    '/docs/troubleshooting.md#a-change-does-not-finish',
  ],
  [
    'someone deleted a namespace by mistake, how do I roll the cluster back to yesterday',
    'backups.md#restore',
  ],
  ['download the cli', 'install.md#download-the-cli'],
];

const OPERATOR_QUESTIONS: readonly Question[] = [
  ['capacity', 'capacity.md'],
  ['upgrade', 'upgrade-quorate.md', 'fleet-upgrades.md', 'kubernetes.md#upgrade'],
  ['restore', 'restore-the-platform.md'],
  ['onboard a new customer', 'tenants.md#create-a-tenant'],
  ['integrate our customer portal', 'portal.md'],
  ['invoice my customers', 'usage.md#bill-tenants'],
  ['block a customer who does not pay', 'tenants.md#suspend-a-tenant'],
  ['which firewall ports must be open', '/docs/networking.md#ports', 'deploy.md#install-with-compose'],
  ['ssl certificate', 'https.md'],
  ['back up postgres', 'restore-the-platform.md'],
  ['our datacenter burned down, everything is lost', 'move.md#recover-from-a-lost-site'],
  ['migrate control planes to another host', 'move.md'],
  ['install with helm', 'kubernetes.md'],
  [
    'air-gapped installation',
    'deploy.md#replace-images-and-mirror-registries',
    'registries.md#use-a-registry-mirror',
  ],
  ['does it support VMware', 'omni-providers.md'],
  ['what happens if Quorate goes down', '/docs/outages.md'],
  ['increase the quota of a tenant', 'tenants.md#quotas'],
  ['lost the operator token', 'operator-tokens.md'],
  ['Quorate vs Kamaji', '/docs/comparison.md'],
  ['is it production ready', '/docs/tested.md', '/docs/known-gaps.md'],
  ['godmode', 'support.md'],
  ['what is god mode', '/docs/glossary.md', '/README.md#how-it-works'],
  ['which ports and DNS records does the platform need?', '/docs/networking.md#ports'],
  [
    'VMs get created but sit in provisioning forever',
    '/docs/troubleshooting.md#a-cluster-does-not-become-ready',
  ],
  ['locked out of the admin account', 'operator-tokens.md#recover-access'],
  ['we lost the database, how to recover the whole platform', 'restore-the-platform.md'],
  ['uninstall', 'deploy.md#uninstall-quorate'],
];

describe('the search', () => {
  const indexed = indexManual(pages, guides);

  test.each([
    ['kubeconfig', 'docs/how-to/credentials.md'],
    ['How do I restore a backup?', 'docs/how-to/backups.md#restore-a-backup'],
    ['NOSPACE', 'docs/how-to/etcd-maintenance.md#recovery-from-nospace'],
    ['maintenance win', 'docs/how-to/upgrades.md#set-a-maintenance-window'],
    ['pgbauncer', 'docs/how-to/deploy.md#pgbouncer'],
  ])('for "%s" has %s among its first three matches', async (query, target) => {
    const first = (await indexed)(query).slice(0, 3);
    expect(first.map(({ url }) => url)).toContainEqual(expect.stringContaining(urlOf(target)));
  });

  describe.each<[Reader, readonly Question[]]>([
    ['tenant', TENANT_QUESTIONS],
    ['operator', OPERATOR_QUESTIONS],
  ])('of a %s', (reader, questions) => {
    const placeOf = async ([question, ...answers]: Question): Promise<number> => {
      const urls = answers.map((answer) =>
        urlOf(answer.startsWith('/') ? answer.slice(1) : `docs/how-to/${answer}`),
      );
      return (await indexed)(question, reader).findIndex(({ url }) =>
        urls.some((start) => url.startsWith(start)),
      );
    };

    test.each(questions.map((question) => [question[0], question] as const))(
      'for "%s" has an answer among its first three matches',
      async (_, question) => {
        expect([0, 1, 2]).toContain(await placeOf(question));
      },
    );

    test('has the answer first for three quarters of the questions', async () => {
      const places = await Promise.all(questions.map(placeOf));
      expect(places.filter((place) => place === 0).length / places.length).toBeGreaterThanOrEqual(0.75);
    });
  });

  test('for "restore" has the reader\'s own guide first', async () => {
    const search = await indexed;
    expect(search('restore', 'tenant')[0]?.page).toBe('Back up and restore etcd');
    expect(search('restore', 'operator')[0]?.page).toBe('Back up and restore the Quorate database');
  });

  test.each([
    'deleting clusters',
    'cluster deletion',
    'please delete the xqzjvk cluster today',
    'destroy a clustr',
  ])('for "%s" has the section on deleting a cluster first', async (question) => {
    expect((await indexed)(question)[0]?.title).toBe('Delete a cluster');
  });

  test('names the section and page of a match, and shows the text around the word', async () => {
    const [match] = (await indexed)('noeviction');
    expect(match).toMatchObject({ title: 'Redis', page: 'Deploy to production' });
    const [deep] = (await indexed)('sentinelPassword');
    expect(deep?.excerpt).toMatch(/^….*sentinelPassword/);
  });

  test('has keywords only for sections that exist', () => {
    expect(Object.keys(KEYWORDS).filter((topic) => !exists(resolveLink(topic, 'docs/how-to/')))).toEqual([]);
  });

  test.each(['xqzjvk', '((', 'the'])('for "%s" has no match', async (query) => {
    expect((await indexed)(query)).toEqual([]);
  });
});

describe('the help links', () => {
  test('lead to headings of the manual', () => {
    const urls = [PRIVATE_CA, SIGN_IN_HELP, ...TOPICS.map(([, topic]) => urlOf(`docs/how-to/${topic}`))];
    expect(urls.filter((url) => !exists(resolveLink(url.replace('/manual/', ''), '')))).toEqual([]);
  });

  test.each([
    ['/t/acme/clusters/shop/backups', 'backups.md'],
    ['/t/acme/clusters/shop', 'monitoring.md#read-the-verdict'],
    ['/t/acme/clusters/backups', 'monitoring.md#read-the-verdict'],
    ['/t/acme/clusters/shop/machines', 'pools.md'],
    ['/t/acme/machines/add', 'machines.md#join-a-machine'],
    ['/t/acme/audit', 'audit-log.md'],
    ['/t/usage', 'console.md'],
    ['/platform/upgrades', 'fleet-upgrades.md'],
    ['/platform/clusters/acme/logs', 'repair-a-control-plane.md'],
    ['/platform/clusters/acme/shop/logs', 'monitoring.md#read-logs'],
  ])('of %s open %s', (path, topic) => {
    expect(manualUrlFor(path)).toBe(`/manual/docs/how-to/${topic}`);
  });
});
