/** The parts of `npm run test:talos` that need no machine. */
import type { Work } from '../../src/agent/sdk/infra-provider';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { parseOptions } from '../talos/options';
import { PoolProvider } from '../talos/providers';
import { MissedTarget, runStages } from '../talos/run-stages';
import { saveBundles } from '../talos/support-bundles';
import { initialState, renderTemplate } from '../talos/template';

const uuid = (n: number): string => `5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f0${n}`;
const machines = [1, 2].map((n) => ({ address: `192.0.2.${n}`, uuid: uuid(n) }));
const MANAGED = '192.0.2.1 --worker 192.0.2.2 --managed';
const AGENT = '--managed --agent ./agent --host 192.0.2.9';

it.each([
  ['', /missing required argument 'address'/],
  ['192.0.2.1:50000', /without a port/],
  ['192.0.2.1 192.0.2.2', /1, 3 or 5 control-plane machines, got 2/],
  ['192.0.2.1 --worker 192.0.2.1', /listed twice/],
  ['192.0.2.1 --patch missing.yaml', /Cannot read .*missing.yaml \(ENOENT\)/],
  ['192.0.2.1 --talos-version 1.13', /full version/],
  ['192.0.2.1 --stage-minutes 0', /from 1 to 999/],
  ['192.0.2.1 --managed', /at least one --worker/],
  [`${MANAGED} 192.0.2.3 192.0.2.4`, /one control-plane machine/],
  [`${MANAGED} --patch /dev/null --patch /dev/null`, /takes one --patch/],
  [`${MANAGED} --upgrade-talos 1.13.9`, /--upgrade-talos is 1.13.9. Use a version newer/],
  [`${MANAGED} --kubernetes-version 1.36.3`, /--upgrade-kubernetes is 1.35.4. Use a version newer/],
  ['192.0.2.1 --upgrade-talos 1.14.0', /need --managed/],
  ['192.0.2.1 --stages create', /need --agent/],
  ['192.0.2.1 --capture ./screens', /need --agent/],
  ['--agent ./agent', /--agent needs --managed/],
  ['--managed --agent ./agent', /needs --host/],
  [`${AGENT} 192.0.2.1`, /supplies all machines/],
  [AGENT, /lose-only-machine needs --destroy/],
  [`${AGENT} --stages grow,reboot`, /no stage "reboot"/],
  [`${AGENT} --stages grow --outage-minutes 1`, /needs the stage outage/],
  [`${AGENT} --stages grow --downloads files`, /needs the stage application/],
  [`${AGENT} --stages grow,resize`, /resize needs a control plane of one machine/],
  [`${AGENT} --stages lose-leader`, /lose-leader needs grow/],
  [`${AGENT} --stages add-workers,add-ons,rotate-keys`, /rotate-keys needs start-writers/],
  [`${AGENT} --stages upgrade-talos --talos-version 1.14.2`, /Use a version newer/],
  [`${AGENT} --stages grow --baseline`, /instead of the stages/],
  [`${AGENT} --stages grow --install-disk /dev/sdb`, /only with --baseline/],
])('rejects the arguments "%s"', (args, message) => {
  expect(() => parseOptions(args.split(' ').filter(Boolean))).toThrow(message);
});

it('runs the stage outage only on request, for 35 minutes', () => {
  const parse = (flags: string) => parseOptions(`${AGENT} ${flags}`.split(' ')).agent;
  expect(parse('--destroy true')?.stages).not.toContain('outage');
  expect(parse('--stages add-workers,outage')).toMatchObject({
    stages: ['create', 'add-workers', 'outage', 'delete'],
    outageMinutes: 35,
  });
});

it('runs the stages of --stages in their fixed order, between create and delete, and needs no upgrade target for them', () => {
  const { agent } = parseOptions(`${AGENT} --stages check,add-workers --talos-version 1.14.0`.split(' '));
  expect(agent?.stages).toEqual(['create', 'add-workers', 'check', 'delete']);
});

it('with --agent, renders the size that a stage chose, and patched workers of a machine class', () => {
  const options = {
    ...parseOptions(`${AGENT} --destroy ./destroy`.split(' ')),
    patches: ['machine: { time: { servers: [192.0.2.9] } }'],
  };
  const text = renderTemplate(options, [], { ...initialState(options), size: 'm', poolSize: 2 });
  expect(parseTemplate({ text, fileName: 'template.yaml', files: {} }).spec).toMatchObject({
    controlPlane: { source: { kind: 'managed', size: 'm' }, patches: [] },
    workers: [{ source: { size: 2 }, patches: [{ name: 'patch-1' }] }],
  });
});

it.each([
  [{ controllerManagerArgs: { 'feature-gates': 'NoSuchGate=true' } }, ['controller-manager']],
  [{ controllerManagerArgs: undefined }, []],
])('with --agent, renders %j as the patches %j of the control plane', (change, names) => {
  const options = parseOptions(`${AGENT} --stages bad-upgrade`.split(' '));
  const text = renderTemplate(options, [], { ...initialState(options), ...change });
  expect(parseTemplate({ text, fileName: 'template.yaml', files: {} }).spec).toMatchObject({
    controlPlane: { patches: names.map((name) => ({ name })) },
  });
});

it('renders a valid template with each machine in its role', () => {
  const options = parseOptions(
    '192.0.2.2 --worker 192.0.2.1 --install-disk /dev/sdb --talos-version v1.12.6'.split(' '),
  );
  const text = renderTemplate(options, machines, { ...initialState(options), apiServerArgs: { v: '2' } });
  expect(parseTemplate({ text, fileName: 'template.yaml', files: {} }).spec).toMatchObject({
    talosVersion: '1.12.6',
    controlPlane: { source: { machineIds: [uuid(2)] }, patches: [{ name: 'api-server' }] },
    workers: [{ source: { machineIds: [uuid(1)] } }],
    machines: [{ installDisk: '/dev/sdb' }, { installDisk: '/dev/sdb' }],
  });
});

it('with --managed, renders a managed control plane, and patches only the workers once they are added', () => {
  const options = {
    ...parseOptions(`${MANAGED} --install-disk /dev/sdb`.split(' ')),
    patches: ['machine: { time: { servers: [192.0.2.9] } }'],
  };
  const specWith = (change: object): unknown => {
    const text = renderTemplate(options, machines, { ...initialState(options), ...change });
    return parseTemplate({ text, fileName: 'template.yaml', files: {} }).spec;
  };
  const controlPlane = { source: { kind: 'managed', size: 'xs' }, patches: [] };
  expect(specWith({})).toMatchObject({ controlPlane, patches: [], workers: [], machines: [] });
  expect(specWith({ workers: options.workers })).toMatchObject({
    controlPlane,
    patches: [],
    workers: [{ source: { machineIds: [uuid(2)] }, patches: [{ name: 'patch-1' }] }],
    machines: [{ installDisk: '/dev/sdb' }],
  });
});

it('assigns a pool machine to one request, and frees it only when it is back in maintenance mode', async () => {
  let isWiped = false;
  const pool = new PoolProvider(machines.slice(0, 1), () =>
    isWiped ? Promise.resolve() : Promise.reject(new Error('certificate required')),
  );
  const work = (id: string): Work =>
    ({ request: { id }, progress: () => Promise.resolve() }) as unknown as Work;
  const first = await pool.provision(work('a'));
  expect(await pool.provision(work('a'))).toEqual(first);
  await expect(pool.provision(work('b'))).rejects.toMatchObject({ code: 'CAPACITY_DEPLETED' });
  await expect(pool.deprovision(work('a'))).rejects.toMatchObject({ retryable: true });
  expect(await pool.list()).toEqual([first]);
  isWiped = true;
  await pool.deprovision(work('a'));
  expect(await pool.list()).toEqual([]);
  expect(await pool.provision(work('b'))).toMatchObject({ machineId: uuid(1), machineRef: 'b' });
});

it('continues after a stage passes on a retry, but does not count the run as passed', async () => {
  const lines: string[] = [];
  const results = [new Error('no route')];
  const run = (): Promise<void> => {
    const error = results.pop();
    return error ? Promise.reject(error) : Promise.resolve();
  };
  const passed = await runStages(
    ['check', 'backup'].map((name) => ({ name, run })),
    {
      print: (line) => lines.push(line.replace(/ \(\d+ s\)/, '')),
      diagnose: () => Promise.resolve('details'),
      shouldRetry: () => Promise.resolve(true),
    },
  );
  expect(passed).toBe(false);
  expect(lines).toEqual([
    'FAIL check: no route',
    'details',
    'PASS check',
    'PASS backup',
    '2 passed, 0 failed, 0 skipped; retries: 1',
  ]);
});

it('after a missed target, runs the later stages, prints their figures and fails the run', async () => {
  const lines: string[] = [];
  const passed = await runStages(
    [
      { name: 'upgrade', run: () => Promise.reject(new MissedTarget('1 lost')) },
      { name: 'restore', run: () => Promise.resolve('0 lost') },
    ],
    {
      print: (line) => lines.push(line.replace(/ \(\d+ s\)/, '')),
      diagnose: () => Promise.resolve('details'),
    },
  );
  expect(passed).toBe(false);
  expect(lines).toEqual(['FAIL upgrade: 1 lost', 'PASS restore: 0 lost', '1 passed, 1 failed, 0 skipped']);
});

it('after a failure, diagnoses it, skips later stages and still cleans up', async () => {
  const lines: string[] = [];
  const passed = await runStages(
    [
      { name: 'create', run: () => Promise.reject(new Error('no disk')) },
      { name: 'backup', run: () => Promise.resolve() },
      { name: 'delete', run: () => Promise.resolve(), runsAfterFailure: () => true },
    ],
    {
      print: (line) => lines.push(line.replace(/ \(\d+ s\)/, '')),
      diagnose: () => Promise.resolve('details'),
    },
  );
  expect(passed).toBe(false);
  expect(lines).toEqual([
    'FAIL create: no disk',
    'details',
    'SKIP backup',
    'PASS delete',
    '1 passed, 1 failed, 1 skipped',
  ]);
});

it.each([
  ['a failure', new Error('no disk')],
  ['a missed target', new MissedTarget('1 lost')],
])('after %s, saves the evidence before the deletion, which runs even if that fails', async (_, error) => {
  const calls: string[] = [];
  await runStages(
    [
      { name: 'create', run: () => Promise.reject(error) },
      { name: 'delete', run: () => Promise.resolve(calls.push('delete')), runsAfterFailure: () => true },
    ],
    {
      print: () => undefined,
      diagnose: () => Promise.resolve('details'),
      saveEvidence: () => {
        calls.push('save');
        return Promise.reject(new Error('disk full'));
      },
    },
  );
  expect(calls).toEqual(['save', 'delete']);
});

it("if the installation's bundle fails, says why, and still saves the cluster's in a support session", async () => {
  const commands: string[] = [];
  const text = await saveBundles({
    created: true,
    installation: { dir: '/data' },
    options: { managed: true },
    cli: (...args) => {
      commands.push(args.join(' '));
      return args.includes('--cluster') ? Promise.resolve('') : Promise.reject(new Error('HTTP 500'));
    },
  });
  expect(text.split('\n')).toEqual([
    'No support bundle of the installation: HTTP 500',
    expect.stringMatching(/^Support bundle of the cluster: \/data\/logs\/bundle-\d{14}-cluster\.json$/),
  ]);
  expect(commands.slice(1)).toEqual([
    expect.stringContaining('support open --tenant demo --cluster talos-test'),
    expect.stringContaining('support bundle --cluster talos-test --context support-demo'),
  ]);
});
