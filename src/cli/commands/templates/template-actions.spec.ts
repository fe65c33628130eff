import fs, { readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fakeOperation, problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, MACHINE, PREVIEW, TEMPLATE, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

describe('template', () => {
  const previewed = (more: object = {}): void =>
    void server.on('POST tenants/acme/templates:preview', { body: { ...PREVIEW, ...more } });
  beforeEach(() => previewed());

  test('sync sends the template and the files inside its folder, and no other', async () => {
    symlinkSync(__filename, path.join(terminal.cwd, 'link.yaml'));
    server.on('POST tenants/acme/templates:sync', {
      status: 202,
      body: { ...fakeOperation(), warnings: [] },
    });
    expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(0);
    const sent = server.asked.at(-1);
    expect(sent?.path).toBe('tenants/acme/templates:sync');
    expect(sent?.body).toEqual({
      template: TEMPLATE,
      fileName: 'shop.yaml',
      files: { 'patches/a.yaml': 'machine: {}\n' },
    });
    expect(sent?.idempotencyKey).toMatch(/^[0-9a-f-]{36}$/);
    expect(terminal.stdout).toBe('create shop: Running (operation op-1)\n');
    expect(terminal.stderr).toBe('Next: quorate operation watch op-1\n');
  });

  describe('a sync without changes', () => {
    const sync = (...flags: string[]): Promise<number> =>
      terminal.run('template', 'sync', '-f', 'shop.yaml', ...flags);
    const answer = (more: object): void =>
      void server.on('POST tenants/acme/templates:sync', {
        status: 202,
        body: { ...fakeOperation(), unchanged: true, warnings: [], halts: [], ...more },
      });
    const conditions = (status: string) => [{ type: 'Ready', status, message: '1 of 3 machines' }];
    const ready = { body: { ...CLUSTER, conditions: conditions('True') } };
    const degraded = { body: { ...CLUSTER, state: 'Degraded', conditions: conditions('False') } };

    test('reports that, with the state of the cluster', async () => {
      answer({ state: 'Succeeded' });
      server.on('GET tenants/acme/clusters/shop', ready);
      expect(await sync()).toBe(0);
      expect([terminal.stdout, terminal.stderr]).toEqual([
        'shop: unchanged, Ready\n',
        'Next: quorate cluster kubeconfig shop --file shop.kubeconfig\n',
      ]);
      await sync('-o', 'json');
      expect(JSON.parse(terminal.stdout)).toMatchObject({ id: 'op-1', unchanged: true });
    });

    test('shows that the cluster is unhealthy', async () => {
      answer({ state: 'Failed' });
      server.on('GET tenants/acme/clusters/shop', degraded);
      expect(await sync()).toBe(0);
      expect([terminal.stdout, terminal.stderr]).toEqual([
        'shop: unchanged, Degraded\n',
        'Next: quorate cluster explain shop\n',
      ]);
    });

    test('with --wait waits for the cluster, when no operation is left to wait for', async () => {
      answer({ state: 'Failed' });
      let looks = 0;
      server.on('GET tenants/acme/clusters/shop', () => ((looks += 1) < 4 ? degraded : ready));
      expect(await sync('--wait')).toBe(0);
      expect(terminal.stdout).toBe('shop: unchanged, Ready\n');
      expect(terminal.stderr.match(/shop: Degraded, 1 of 3 machines/g)).toHaveLength(1);
      looks = Number.NEGATIVE_INFINITY;
      expect(await sync('--wait', '--timeout', '5s')).toBe(7);
      expect(terminal.stderr).toContain(
        'Error: shop is not ready after 5s\n  shop: Degraded, 1 of 3 machines\n',
      );
    });

    test('with --wait follows the operation that still runs', async () => {
      answer({ state: 'Running' });
      server.on('GET tenants/acme/operations/op-1', { body: fakeOperation({ state: 'Succeeded' }) });
      expect(await sync('--wait')).toBe(0);
      expect(terminal.stdout).toBe('create shop: Succeeded (operation op-1)\n');
      expect(terminal.stderr).toContain('Unchanged: the template is already being applied to shop\n');
    });
  });

  describe('a sync that wipes machines', () => {
    const lost = { consequences: [{ what: '1 machine of pool gpu wiped', destructive: true }] };
    const done = { status: 202, body: { ...fakeOperation(), unchanged: false, warnings: [] } };
    const synced = (): string[] =>
      server.asked.map(({ path: asked }) => asked).filter((asked) => asked.includes('templates:sync'));
    beforeEach(() => {
      previewed(lost);
      server.on('POST tenants/acme/templates:sync', done);
    });

    test('lists them, and sends the preview token', async () => {
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(0);
      expect(terminal.stderr).toContain('Destroys: 1 machine of pool gpu wiped\n');
      expect(synced()).toEqual(['tenants/acme/templates:sync?previewToken=tok']);
    });

    test.each([
      ['no', 1, 0],
      ['yes', 0, 1],
    ])('asks on a terminal; the answer %s exits with %i', async (answer, code, syncs) => {
      terminal.stdinIsTty = true;
      terminal.stderrIsTty = true;
      terminal.answers.push(answer);
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(code);
      expect(synced()).toHaveLength(syncs);
    });

    test('does not ask with --yes', async () => {
      terminal.stdinIsTty = true;
      terminal.stderrIsTty = true;
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml', '--yes')).toBe(0);
      expect(synced()).toHaveLength(1);
    });

    test('accepts the token of an earlier preview', async () => {
      await terminal.run(
        'template',
        'sync',
        '-f',
        'shop.yaml',
        '--preview-token',
        'own',
        '--allow-unprotected',
      );
      expect(server.asked.map(({ path: asked }) => asked)).toEqual([
        'tenants/acme/templates:preview?allowUnprotected=true',
        'tenants/acme/templates:sync?allowUnprotected=true&previewToken=own',
      ]);
    });
  });

  describe('diff', () => {
    const diff =
      '===================================================================\n--- before\n+++ after\n@@ -1,1 +1,2 @@\n machine:\n+  sysctls: {}\n';
    const group = {
      machineSet: 'gpu',
      machine: null,
      machines: 2,
      effect: 'reboot',
      reboot: ['machine.env'],
      diff,
    };

    test('shows fields, configs and consequences, in this order', async () => {
      previewed({
        fields: [{ path: 'labels.a', change: 'added', after: 'b' }],
        groups: [group],
        consequences: [
          { what: 'first', destructive: true },
          { what: 'second', destructive: false },
        ],
      });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml')).toBe(0);
      expect(terminal.stdout).toBe(
        'would update managed cluster shop\n  + labels.a: b\n\n' +
          'config of 2 machines of pool gpu, reboot required for machine.env\n' +
          '  @@ -1,1 +1,2 @@\n   machine:\n  +  sysctls: {}\n\n' +
          'impact:\n  1. first\n  2. second\n',
      );
    });

    test.each([
      ['update', 0, 20],
      ['create', 0, 20],
      ['none', 0, 0],
    ])('%s exits with %i, or with %i given --exit-code', async (action, plainly, withCode) => {
      previewed({ action });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml')).toBe(plainly);
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml', '--exit-code')).toBe(withCode);
      expect(terminal.stderr).toBe('');
    });

    test('shows the place and reason of a refused change', async () => {
      const violation = {
        file: 'shop.yaml',
        line: 3,
        column: 7,
        path: 'x',
        code: 'X',
        reason: 'no',
        remedy: 'yes',
      };
      previewed({ action: 'refused', token: null, violations: [violation] });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml', '--exit-code')).toBe(1);
      expect(terminal.stdout).toBe('a sync of managed cluster shop would be refused\n');
      expect(terminal.stderr).toContain('Error: a sync would be refused\n  shop.yaml:3:7 x: no -> yes\n');
    });
  });

  test('render prints one YAML document for each resource', async () => {
    const resources = [
      { kind: 'MachineSet', name: 'gpu', spec: { replicas: 2 } },
      { kind: 'ConfigPatch', name: '100-cluster-a', spec: { content: 'machine: {}\n' } },
    ];
    server.on('POST tenants/acme/templates:render', { body: { cluster: 'shop', resources, warnings: [] } });
    expect(await terminal.run('template', 'render', '-f', 'shop.yaml')).toBe(0);
    expect(terminal.stdout).toBe(
      'kind: MachineSet\nname: gpu\nspec:\n  replicas: 2\n---\n' +
        'kind: ConfigPatch\nname: 100-cluster-a\nspec:\n  content: |\n    machine: {}\n',
    );
  });

  describe('export', () => {
    const exported = (files: Record<string, string>): void =>
      void server.on('GET tenants/acme/clusters/shop/template', {
        body: { template: 'kind: Cluster\n', files },
      });
    const read = (file: string): string => readFileSync(path.join(terminal.cwd, file), 'utf8');

    test('prints the template', async () => {
      exported({});
      expect(await terminal.run('template', 'export', 'shop')).toBe(0);
      expect(terminal.stdout).toBe('kind: Cluster\n');
    });

    test('needs a folder for several files, and does not overwrite by default', async () => {
      exported({ 'patches/001-a.yaml': 'machine: {}\n' });
      expect(await terminal.run('template', 'export', 'shop')).toBe(2);
      expect(terminal.stderr).toContain('quorate template export shop --dir shop');
      await terminal.run('template', 'export', 'shop', '--generation', '3');
      expect(terminal.stderr).toContain('quorate template export shop --generation 3 --dir shop');
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(0);
      expect([read('out/shop.yaml'), read('out/patches/001-a.yaml')]).toEqual([
        'kind: Cluster\n',
        'machine: {}\n',
      ]);
      expect(statSync(path.join(terminal.cwd, 'out/shop.yaml')).mode & 0o077).toBe(0);
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(5);
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out', '--overwrite')).toBe(0);
    });

    test('names the folder if its disk is full', async () => {
      exported({});
      const write = jest.spyOn(fs, 'writeFileSync').mockImplementation(() => {
        throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
      });
      const exporting = terminal.run('template', 'export', 'shop', '--dir', 'out');
      expect(await exporting.finally(() => write.mockRestore())).toBe(1);
      expect(terminal.stderr).toContain(`Error: the disk of ${path.join(terminal.cwd, 'out')} is full`);
    });

    test('writes nothing outside the folder, whatever paths the server sends', async () => {
      exported({ '../escaped.yaml': 'x' });
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(1);
      expect(() => read('escaped.yaml')).toThrow('ENOENT');
      expect(() => read('out/shop.yaml')).toThrow('ENOENT');
    });
  });

  test('sync --dry-run shows the changes', async () => {
    const fields = [{ path: 'size', change: 'changed', before: 'xs', after: 's' }];
    server.on('POST tenants/acme/templates:sync', ({ path: asked }) => ({
      status: asked.endsWith('?dryRun=true') ? 200 : 500,
      body: { ...PREVIEW, fields },
    }));
    expect(await terminal.run('template', 'sync', '-f', 'shop.yaml', '--dry-run')).toBe(0);
    expect(terminal.stdout).toBe('would update managed cluster shop\n  ~ size: xs -> s\n');
  });

  test('every error has its place and fix', async () => {
    const errors = [
      {
        file: 'shop.yaml',
        line: 3,
        column: 7,
        path: 'Cluster.name',
        code: 'X',
        reason: 'is taken',
        remedy: 'choose another',
      },
      { path: 'size', code: 'Y', reason: 'is unknown', remedy: '' },
    ];
    const body = problem(422, 'TEMPLATE_INVALID', 'The template is not valid', {
      errors,
      help: 'correct it',
    });
    server.on('POST tenants/acme/templates:validate', { status: 422, body });
    expect(await terminal.run('template', 'validate', '-f', 'shop.yaml')).toBe(1);
    expect([terminal.stdout, terminal.stderr]).toEqual([
      '',
      'Error: The template is not valid [TEMPLATE_INVALID]\n' +
        '  shop.yaml:3:7 Cluster.name: is taken -> choose another\n' +
        '  size: is unknown\n' +
        'Next: correct it  (request req-1)\n',
    ]);
  });

  test('delete names the cluster in its question; status follows the operation', async () => {
    server
      .on('POST tenants/acme/templates:delete', { status: 202, body: fakeOperation({ kind: 'delete' }) })
      .on('POST tenants/acme/templates:status', {
        body: { cluster: 'shop', exists: true, inSync: true, halts: [], status: CLUSTER, operation: null },
      })
      .on('GET tenants/acme/clusters/shop/machines', { body: { items: [MACHINE], nextPageToken: '' } });
    expect(await terminal.run('template', 'delete', '-f', 'shop.yaml', '--confirm', 'other')).toBe(2);
    expect(await terminal.run('template', 'delete', '-f', 'shop.yaml', '--confirm', 'shop')).toBe(0);
    expect(await terminal.run('template', 'status', '-f', 'shop.yaml')).toBe(0);
    expect(terminal.stdout).toBe(
      'shop: Ready, in sync with the template\n  EtcdHealthy False NoQuorum: 1 of 3 answers\n' +
        '  control-planes: 1 of 1 ready\n    shop-cp-1  Running  1.13.9\n',
    );
  });

  test('an oversized file is refused before it is read or sent', async () => {
    const large = 'x'.repeat(2 ** 24);
    writeFileSync(path.join(terminal.cwd, 'large.yaml'), large + large);
    expect(await terminal.run('template', 'validate', '-f', 'large.yaml')).toBe(2);
    expect(terminal.stderr).toContain('large.yaml is 32 MiB; the limit is 16 MiB\nNext: ');

    terminal.stdin = large + large;
    expect(await terminal.run('template', 'validate', '-f', '-')).toBe(2);
    expect(terminal.stderr).toContain('standard input is at least 32 MiB');

    const patches = ['a', 'b'].map((name) => `  - file: ${name}.yaml\n`).join('');
    ['a', 'b'].forEach((name) => writeFileSync(path.join(terminal.cwd, `${name}.yaml`), large));
    writeFileSync(path.join(terminal.cwd, 'sum.yaml'), `kind: Cluster\npatches:\n${patches}`);
    expect(await terminal.run('template', 'validate', '-f', 'sum.yaml')).toBe(2);
    expect(terminal.stderr).toContain('sum.yaml and its referenced files are 32.1 MiB; the limit is 32 MiB');
    expect(server.asked).toEqual([]);
  });

  test('a missing file is reported before the server is called', async () => {
    expect(await terminal.run('template', 'sync', '-f', 'none.yaml')).toBe(1);
    expect(terminal.stderr).toContain('file not found');
    expect(server.asked).toEqual([]);
  });
});

describe('scale', () => {
  const preview = {
    ...PREVIEW,
    consequences: [{ what: '2 machines of pool gpu added', destructive: false }],
  };
  const done = { status: 202, body: { ...fakeOperation(), unchanged: false, warnings: [] } };
  beforeEach(() =>
    server.on('POST tenants/acme/clusters/shop:scale', ({ path: asked }) =>
      asked.includes('dryRun') ? { body: preview } : done,
    ),
  );

  test.each([
    [['scale', 'shop', 'gpu=5', 'control-planes=3'], { machines: { gpu: 5, 'control-planes': 3 } }],
    [['resize', 'shop', 'm'], { size: 'm' }],
  ])('previews %j and then requests it', async (words, body) => {
    expect(await terminal.run('cluster', ...words)).toBe(0);
    expect(server.asked.map((one) => one.body)).toEqual([body, body]);
  });

  test('only previews with --dry-run', async () => {
    expect(await terminal.run('cluster', 'scale', 'shop', 'gpu=5', '--dry-run')).toBe(0);
    expect(terminal.stdout).toContain('1. 2 machines of pool gpu added');
    expect(server.asked).toHaveLength(1);
  });

  test.each(['gpu', 'gpu=many', 'gpu=-1', '=1'])('rejects %s as a machine count', async (text) => {
    expect(await terminal.run('cluster', 'scale', 'shop', text)).toBe(2);
    expect([server.asked, terminal.stderr]).toEqual([[], expect.stringContaining('gpu=3')]);
  });
});
