/** Follows the guide "Run Quorate for a company" with its example repository. The tests run in order. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { parse } from 'yaml';
import { Installation, READY_MS, until } from '../e2e/support/installation';
import { WorkloadIssuer } from '../fakes/workload-issuer';
import { BUILD_MS } from './build-provider';
import { installProviders, Workspace } from './tofu';

const ROOT = join(__dirname, '../..');
const EXAMPLE = join(ROOT, 'templates/company');
const GUIDE = readFileSync(join(ROOT, 'docs/how-to/company.md'), 'utf8');
const SOAK_SECONDS = 5;
const BAD_TALOS = '1.14.9';

jest.setTimeout(2 * READY_MS);

let home: string;
let issuer: WorkloadIssuer;
let installation: Installation;

interface Workflow {
  readonly env: Record<string, string>;
  readonly jobs: Record<string, { readonly steps: readonly { readonly run?: string }[] }>;
}

/** Runs a further step in a job, and gives its exit code and output. */
type Job = (script: string) => Promise<string>;

/** Runs a workflow's steps as GitHub's runner does, in the team's checkout. */
async function runWorkflow(file: string, subject: string): Promise<{ job: Job; output: string }> {
  const text = readFileSync(join(home, 'shop/.github/workflows', file), 'utf8')
    .replace('https://quorate.example.com', installation.quickstart.url)
    .replace('${{ github.event.number }}', '7');
  const workflow = parse(text) as Workflow;
  const temp = mkdtempSync(join(home, 'runner-'));
  const paths = join(temp, 'paths');
  writeFileSync(paths, '');
  const env = {
    ...workflow.env,
    ...issuer.githubJob(subject),
    HOME: temp,
    RUNNER_TEMP: temp,
    GITHUB_PATH: paths,
  };
  const job: Job = (script) => {
    const PATH = [...readFileSync(paths, 'utf8').split('\n').filter(Boolean), process.env['PATH']].join(
      delimiter,
    );
    return new Promise((done) => {
      execFile(
        'bash',
        ['-ec', script],
        { cwd: join(home, 'shop'), env: { ...env, PATH } },
        (error, stdout, stderr) => done(`exit ${error?.code ?? 0}\n${stdout}${stderr}`),
      );
    });
  };
  let output = '';
  for (const { run } of Object.values(workflow.jobs).flatMap(({ steps }) => steps)) {
    const result = run === undefined ? 'exit 0' : await job(run);
    expect(result).toMatch(/^exit 0/);
    output += result;
  }
  return { job, output };
}

async function asOperator(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await installation.cli(...args, '--tenant', 'platform');
  expect(`exit ${code} ${stderr}`).toMatch(/^exit 0/);
  return stdout;
}

const clusters = (): Promise<{ name: string; talos: string; kubernetes: string }[]> =>
  installation.sql(`SELECT name, spec ->> 'talosVersion' AS talos, spec ->> 'kubernetesVersion' AS kubernetes
                    FROM clusters ORDER BY name`);

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-company-'));
  cpSync(join(EXAMPLE, 'shop'), join(home, 'shop'), { recursive: true });
  await installProviders(home);
  issuer = await WorkloadIssuer.start();
  installation = await Installation.start((port) => ({
    SIMULATOR_ETCD: 'modelled',
    SIMULATOR_LATENCY_MS: '0',
    PATCH_UPGRADE_NOTICE_SECONDS: '0',
    PATCH_UPGRADE_SOAK_SECONDS: String(SOAK_SECONDS),
    OIDC_ISSUERS: JSON.stringify([
      // Nothing connects to this address.
      { name: 'corp', url: 'https://id.quorate.test', clientId: 'quorate' },
      issuer.entry('github', `http://127.0.0.1:${port}`),
    ]),
  }));
  // The clusters start with the release before it.
  await asOperator('release', 'withdraw', BAD_TALOS, '--reason', 'not yet', '--use', '1.14.8');
}, BUILD_MS);
afterAll(async () => {
  await issuer.stop();
  await installation.remove();
  rmSync(home, { recursive: true, force: true });
});

let main: Job;

test("the guide shows the workflows' own commands", () => {
  const workflows = ['main.yml', 'pull-request.yml']
    .map((file) => readFileSync(join(EXAMPLE, 'shop/.github/workflows', file), 'utf8'))
    .join('');
  const shown = GUIDE.match(/^quorate (template|cluster create).*$/gm) ?? [];
  expect(shown).toHaveLength(3);
  shown.forEach((command) => expect(workflows).toContain(command));
});

test('one apply creates two teams, and neither has a token', async () => {
  const { url, operatorToken } = installation.quickstart;
  const platform = new Workspace(home, { QUORATE_ENDPOINT: url, QUORATE_TOKEN: operatorToken });
  platform.write('main.tf', readFileSync(join(EXAMPLE, 'platform/main.tf'), 'utf8'));
  await platform.succeed('init');
  expect(await platform.succeed('apply -auto-approve')).toContain('2 added');
  await platform.expectNoChanges();
  expect(
    await installation.sql(`
      SELECT name, (SELECT count(*)::int FROM role_bindings WHERE tenant_id = t.id) AS members,
             (SELECT count(*)::int FROM api_tokens WHERE tenant_id = t.id) AS tokens
      FROM tenants t WHERE labels ? 'cost-center' ORDER BY name`),
  ).toEqual([
    { name: 'billing', members: 4, tokens: 0 },
    { name: 'shop', members: 4, tokens: 0 },
  ]);
});

test("the job on the main branch creates the clusters without a secret, and cannot enter the other team's tenant", async () => {
  ({ job: main } = await runWorkflow('main.yml', 'repo:acme/shop:ref:refs/heads/main'));
  expect(await main('quorate cluster list')).toMatch(/dev +Available.*prod +Available.*staging +Available/s);
  expect(await main('QUORATE_TENANT=billing quorate cluster list')).toMatch(/^exit [1-9]/);
});

test("a pull request's job previews the directory, changes none of it, and creates a cluster that expires", async () => {
  const shared = join(home, 'shop/base/namespaces.yaml');
  const before = readFileSync(shared, 'utf8');
  writeFileSync(shared, `${before}  labels: { owner: shop }\n`);
  const { job, output } = await runWorkflow('pull-request.yml', 'repo:acme/shop:pull_request');
  for (const name of ['dev', 'staging', 'prod']) {
    expect(output).toMatch(new RegExp(`${name}.*manifests`, 's'));
  }
  expect(await job('quorate template sync -f clusters')).toMatch(/^exit [1-9]/);
  expect(await job('quorate cluster list -o name')).toBe('exit 0\ncluster/pr-7\n');
  writeFileSync(shared, before);
  expect(await main('quorate template diff -f clusters --exit-code')).toMatch(/^exit 0/);

  await runWorkflow('pull-request.yml', 'repo:acme/shop:pull_request');
  expect(await job('quorate cluster set ttl pr-7 1m --yes')).toMatch(/^exit 0/);
  await until('pr-7 has expired', READY_MS, async () => (await clusters()).length === 3);
  expect((await clusters()).map(({ name }) => name)).toEqual(['dev', 'prod', 'staging']);
});

test('a patch reaches dev, staging and prod in that order, each after the soak time', async () => {
  await asOperator('release', 'add-kubernetes', '1.36.9');
  const upgrades = await until('three upgrades have succeeded', 2 * READY_MS, async () => {
    const rows = await installation.sql<{ name: string; began: Date; ended: Date }>(`
      SELECT c.name, o.created_at AS began, o.finished_at AS ended FROM operations o JOIN clusters c ON c.id = o.cluster_id
      WHERE o.kind = 'upgrade-kubernetes' AND o.state = 'Succeeded' ORDER BY o.created_at`);
    return rows.length === 3 && rows;
  });
  expect(upgrades.map(({ name }) => name)).toEqual(['dev', 'staging', 'prod']);
  for (const [index, { began }] of upgrades.slice(1).entries()) {
    expect(began.getTime() - upgrades[index]!.ended.getTime()).toBeGreaterThanOrEqual(SOAK_SECONDS * 1000);
  }
});

test('a bad patch stops at dev, also after an operator has resumed the rollout', async () => {
  await installation.simulator('PUT', '/release-faults', { talosVersion: BAD_TALOS, kind: 'leader-crash' });
  await asOperator('release', 'restore', BAD_TALOS);
  const rollout = (state: string, message = '%'): Promise<string> =>
    until(`the rollout is ${state}`, 2 * READY_MS, async () => {
      const sql = 'SELECT id FROM fleet_upgrades WHERE talos_version = $1 AND state = $2 AND message LIKE $3';
      return (await installation.sql<{ id: string }>(sql, [BAD_TALOS, state, message]))[0]?.id;
    });
  await asOperator('fleet', 'upgrade', 'resume', await rollout('Halted'));
  await rollout('Running', '%2 clusters wait for earlier ones%');
  expect((await clusters()).slice(1)).toMatchObject([{ talos: '1.14.8' }, { talos: '1.14.8' }]);
  const [show = ''] = /^quorate cluster window show.*$/m.exec(GUIDE) ?? [];
  expect(await main(show)).toMatch(
    /Talos 1\.14\.9 is held, .* the earlier cluster dev\n.*window release prod/,
  );
});

test('the usage report has the labels of the teams and of the cluster that expired', async () => {
  const [command = ''] = /(?<=^quorate )fleet usage.*$/m.exec(GUIDE) ?? [];
  const report = await asOperator(...command.split(' '));
  expect(report).toMatch(/^shop,.*\bxs\b.*1100.*preview/m);
  expect(report).toMatch(/^shop,.*\bsmall\b.*1100.*prod/m);
});
