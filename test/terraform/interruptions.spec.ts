/** Applies that are interrupted, time out or meet changes by others. The tests run in order. */
import { breakBackups } from '../e2e/support/break-backups';
import { READY_MS, until } from '../e2e/support/installation';
import { behindBusyProxy } from '../fakes/busy-proxy';
import { APPLY, DESTROY, example, get, installation, post, startInstallation, untilMatch } from './fixture';
import type { Workspace } from './tofu';

startInstallation();

describe('clusters without workers', () => {
  /** Stops the agent for managed control planes meanwhile, so that no creation can finish. */
  async function withoutAgent(work: () => Promise<void>): Promise<void> {
    const pid = await until('the agent runs', READY_MS, () => installation.pidOf('agent-platform'));
    process.kill(pid, 'SIGSTOP');
    await work().finally(() => process.kill(pid, 'SIGCONT'));
  }

  const finished = new Map<string, Workspace>();

  test.each([
    ['SIGINT', 'v1.34', 'is still being created'],
    ['SIGKILL', 'v1.34.3', 'exit SIGKILL'],
  ] as const)('after %s, the next apply finishes the same cluster', async (signal, version, ending) => {
    const name = signal.toLowerCase();
    const path = `/tenants/demo/clusters/${name}`;
    const interrupted = await example();
    interrupted.edit('cluster.yaml', 'name: shop', `name: ${name}`);
    interrupted.edit('cluster.yaml', 'v1.34', version);
    interrupted.edit('cluster.yaml', 'v1.14', 'v1.13');
    interrupted.edit('cluster.yaml', 'size: 2', 'size: 0');
    await withoutAgent(async () => {
      const run = interrupted.start(APPLY);
      await untilMatch(path, /"generation"/);
      run.signal(signal);
      expect(await run.output).toMatch(ending);
      const { token } = await post('/tenants/demo/tokens', { name, role: 'operator' });
      const colleague = await example();
      colleague.write('cluster.yaml', interrupted.read('cluster.yaml'));
      expect(await colleague.tofu(APPLY, { QUORATE_TOKEN: String(token) })).toMatch(
        /^exit 1 .*already exists\. To manage it/,
      );
      expect(await interrupted.succeed('plan -out=saved')).toContain(', 0 to destroy');
    });
    const { id } = await get(path);
    await interrupted.succeed('apply saved');
    expect(await get(path)).toMatchObject({ id, state: 'Ready' });
    finished.set(name, interrupted);
  });

  test("after a proxy's 429, a plan waits for Retry-After and succeeds", async () => {
    const busy = { status: 429, path: '/clusters/' };
    const [refusedAt = 0, repeatedAt = 0] = await behindBusyProxy(
      installation.quickstart.url,
      busy,
      async (url) => {
        const output = await finished.get('sigint')?.tofu('plan', { QUORATE_ENDPOINT: url });
        expect(output).toMatch(/^exit 0 .*No changes/);
      },
    );
    expect(repeatedAt - refusedAt).toBeGreaterThanOrEqual(1_000);
  });

  test('another state does not take over a finished cluster, even with the same token and template', async () => {
    const other = await example();
    other.write('cluster.yaml', String(finished.get('sigkill')?.read('cluster.yaml')));
    expect(await other.tofu(APPLY)).toMatch(/^exit 1 .*Cluster sigkill already exists\. To manage it/);
  });

  test('after an upgrade by the platform, a minor version and the former exact version give empty plans', async () => {
    const upgrade = { kubernetesVersion: '1.34.14', stages: [], reason: 'a security fix' };
    await post('/fleet/upgrades', upgrade, installation.quickstart.operatorToken);
    for (const name of finished.keys()) {
      await untilMatch(`/tenants/demo/clusters/${name}`, /"kubernetesVersion":"1\.34\.14"/);
    }
    expect(await finished.get('sigint')?.expectNoChanges()).toContain('No changes');
    expect(await finished.get('sigkill')?.expectNoChanges()).toContain('The platform upgraded the cluster');
  });

  test('an aborted upgrade fails the apply, and its repetition', async () => {
    const path = '/tenants/demo/clusters/sigkill';
    await post(`${path}:pause`, { reason: 'holds the upgrade' });
    finished.get('sigkill')?.edit('cluster.yaml', 'v1.34.3', 'v1.34.15');
    const first = finished.get('sigkill')?.tofu(APPLY);
    await untilMatch(path, /"kubernetesVersion":"1\.34\.15"/);
    await post(`${path}/upgrade:abort`, { reason: 'wrong version' });
    await post(`${path}:resume`, {});
    expect(await first).toMatch(/^exit 1 .*UPGRADE_ABORTED/);
    expect(await finished.get('sigkill')?.tofu(APPLY)).toMatch(
      /^exit 1 .*UPGRADE_ABORTED.*rollout retry sigkill/,
    );
  });

  test('after an aborted Talos upgrade an apply returns to the running release, and goes no lower', async () => {
    const path = '/tenants/demo/clusters/sigint';
    const workspace = finished.get('sigint');
    await post(`${path}:pause`, { reason: 'holds the upgrade' });
    workspace?.edit('cluster.yaml', 'v1.13', 'v1.14');
    const first = workspace?.tofu(APPLY);
    await untilMatch(path, /"talosVersion":"1\.14\./);
    await post(`${path}/upgrade:abort`, { reason: 'wrong version' });
    await post(`${path}:resume`, {});
    expect(await first).toMatch(/^exit 1 .*UPGRADE_ABORTED/);
    workspace?.edit('cluster.yaml', 'v1.14', 'v1.13');
    expect(await workspace?.tofu(APPLY)).toMatch(/^exit 0 .*no machine changes/);
    workspace?.edit('cluster.yaml', 'v1.13', 'v1.13.8');
    expect(await workspace?.tofu('plan')).toMatch(/^exit 1 .*is a downgrade/);
    workspace?.edit('cluster.yaml', 'v1.13.8', 'v1.13');
  });

  test('a creation that times out fails, and leaves the cluster in the state as tainted', async () => {
    const late = await example();
    late.edit('cluster.yaml', 'size: 2', 'size: 0');
    late.edit('main.tf', '  files = {', '  timeouts { create = "1s" }\n  files = {');
    await withoutAgent(async () => {
      expect(await late.tofu(APPLY)).toMatch(/^exit 1 .*did not finish within 1s.*untaint/);
    });
    expect(await late.succeed('plan')).toMatch(/is tainted, so (it )?must be replaced/);
  });

  test('a cluster whose first backup has failed is destroyed only once the waiver is applied', async () => {
    const path = '/tenants/demo/clusters/unsaved';
    const unsaved = await example();
    unsaved.edit('cluster.yaml', 'size: 2', 'size: 0');
    unsaved.edit(
      'cluster.yaml',
      'name: shop',
      'name: unsaved\nfeatures:\n  backupConfiguration: { interval: 0s }',
    );
    await unsaved.succeed(APPLY);
    await breakBackups(installation, 'unsaved');
    unsaved.edit('cluster.yaml', 'interval: 0s', 'interval: 1h');
    await unsaved.succeed(APPLY);
    await untilMatch(path, /the backup store cannot be written/);
    expect(await unsaved.tofu(DESTROY)).toMatch(/^exit 1 .*set allow_unprotected to true and apply/);

    unsaved.edit('main.tf', '  files = {', '  allow_unprotected = true\n  files = {');
    await unsaved.succeed(APPLY);
    // The deletion still tries to take a final backup for some minutes.
    const run = unsaved.start(DESTROY);
    await untilMatch(path, /"state":"Deleting"/);
    run.signal('SIGINT');
    await run.output;
  });

  test('a cluster that was deleted by another client is planned again', async () => {
    const other = await example();
    await other.succeed('import quorate_cluster.shop sigint');
    await installation.api('/tenants/demo/clusters/sigint', { method: 'DELETE' });
    await untilMatch('/tenants/demo/clusters/sigint', /CLUSTER_NOT_FOUND/);
    expect(await other.succeed('plan')).toContain('1 to add, 0 to change, 0 to destroy');
  });

  test('an extended lifetime gives an empty plan, and a cluster that is gone after one is planned with a warning', async () => {
    const path = '/tenants/demo/clusters/brief';
    const brief = await example();
    brief.edit('cluster.yaml', 'name: shop', 'name: brief\nttl: 1h');
    brief.edit('cluster.yaml', 'size: 2', 'size: 0');
    await brief.succeed(APPLY);
    await post(`${path}:extend`, { ttlSeconds: 86_400 });
    await brief.succeed('plan -detailed-exitcode');
    await installation.api(path, { method: 'DELETE' });
    await untilMatch(path, /CLUSTER_NOT_FOUND/);
    expect(await brief.succeed('plan')).toMatch(/1 to add.*Cluster brief had a lifetime, and is gone/s);
  });
});
