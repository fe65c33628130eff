import { A_SPEC } from '../../../../test/support/a-cluster';
import { aDisk } from '../../../../test/support/a-disk';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { allAt } from '../../../domain/kubernetes/components';
import { changedFields } from '../../../domain/machine-config/changed-fields';
import { parseConfigDocuments, valueAt } from '../../../domain/machine-config/config-document';
import { PLACEHOLDER_SECRETS } from '../../../domain/machine-config/render/placeholder-secrets';
import { renderMachineConfig } from '../../../domain/machine-config/render/render-machine-config';
import { GIB } from '../../../domain/shared/units';
import type { ConfigMode } from '../../ports/talos-machines';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { targetOf } from '../step-target';
import { inputHash, machineConfigInput } from './machine-config-inputs';
import { renderForMachine, type RenderedConfig } from './render-for-machine';
import { stageTuning } from './stage-tuning';

const WATCHES = 'cluster.apiServer.extraArgs.shutdown-watch-termination-grace-period';
const LIMIT = 'cluster.apiServer.env.GOMEMLIMIT';
const POLL = 'machine.kubelet.extraConfig.httpCheckFrequency';
const NONE = [undefined, undefined, undefined];
const ALL = ['2s', '960MiB', '2s'];

interface Situation {
  readonly cluster?: Partial<ClusterRow>;
  readonly machine?: Partial<MachineRow>;
  readonly patch?: string;
  readonly role?: 'control-plane' | 'worker';
}

function rowsOf({ cluster, machine, patch, role = 'control-plane' }: Situation): ClusterRows {
  const kubernetes = { versions: allAt(role, A_SPEC.kubernetesVersion) };
  return clusterRows({
    cluster: { managed: true, hiddenNodes: true, bootstrappedAt: new Date(0), ...cluster },
    sets: [aSetRow({ role })],
    machines: [aMachineRow('a', { memoryBytes: 2 * GIB, kubernetes, ...machine })],
    patches: patch === undefined ? [] : [{ name: 'p', weight: 100, origin: 'tenant', content: patch }],
  });
}

const toolsFor = (running: string, staged: string[] = []): StepTools =>
  stepTools({
    talos: {
      readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: '' }),
      listDisks: async () => [aDisk('sda')],
      readConfig: async () => running,
      stageConfig: async (_target, text) => void staged.push(text),
    },
  });

function render(
  situation: Situation,
  mode: ConfigMode = 'maintenance',
  running = '',
): Promise<RenderedConfig> {
  const rows = rowsOf(situation);
  return renderForMachine(toolsFor(running), rows, rows.machines[0]!, mode);
}

function tuningIn(text: string): unknown[] {
  const [main = {}] = parseConfigDocuments(text);
  return [WATCHES, LIMIT, POLL].map((path) => valueAt(main, path));
}

const inputOf = (rows: ClusterRows): ReturnType<typeof machineConfigInput> =>
  machineConfigInput(rows, rows.sets[0]!, rows.machines[0]!, toolsFor('').settings);

/** The config that release 0.6.0 sent. */
const UNTUNED = renderMachineConfig({ ...inputOf(rowsOf({})), secrets: PLACEHOLDER_SECRETS });

const atVersions = (versions: object): Situation => ({
  machine: { kubernetes: { versions: { ...allAt('control-plane', A_SPEC.kubernetesVersion), ...versions } } },
});
const sized = (size: string): Partial<ClusterRow> => ({
  spec: {
    ...A_SPEC,
    controlPlane: { ...A_SPEC.controlPlane, source: { kind: 'managed', provider: 'default', size } },
  },
});

test.each<[string, Situation, unknown[]]>([
  ['a managed machine of 2 GiB', {}, ALL],
  ['a managed machine of 4 GiB', { machine: { memoryBytes: 4 * GIB } }, ['2s', '2496MiB', '2s']],
  ['a machine of 2 GiB in a cluster that is being resized to l', { cluster: sized('l') }, ALL],
  ['a self-hosted machine', { cluster: { managed: false } }, ['2s', undefined, undefined]],
  ['a worker', { role: 'worker' }, NONE],
  [
    'Kubernetes 1.26, which lacks the flag',
    atVersions({ apiServer: '1.26.15' }),
    [undefined, '960MiB', '2s'],
  ],
  [
    'a patch with its own grace period',
    { patch: 'cluster: {apiServer: {extraArgs: {shutdown-watch-termination-grace-period: 9s}}}' },
    ['9s', '960MiB', '2s'],
  ],
  [
    'a patch with a hard memory limit',
    { patch: 'cluster: {apiServer: {resources: {limits: {memory: 1Gi}}}}' },
    ['2s', undefined, '2s'],
  ],
])('the first config for %s has the defaults that fit it', async (_what, situation, expected) => {
  const { text, faults } = await render(situation);
  expect(tuningIn(text)).toEqual(expected);
  expect(faults).toEqual([]);
});

test('the defaults set no hard limit, and leave the config hash as release 0.6.0 computes it', async () => {
  const { text, hash } = await render({});
  expect(text).not.toContain('limits:');
  expect(hash).toBe(inputHash(inputOf(rowsOf({ machine: { memoryBytes: undefined } }))));
});

const RESTARTS_NOTHING: [string, Situation][] = [
  ['a node label', { patch: 'machine: {nodeLabels: {team: orders}}' }],
  ['the installer of a Talos patch', { cluster: { spec: { ...A_SPEC, talosVersion: '1.13.99' } } }],
  ['the etcd quota of a resize', { cluster: sized('l') }],
  ['a new controller manager', atVersions({ controllerManager: '1.35.99' })],
];

test.each<[string, Situation, unknown[]]>([
  ...RESTARTS_NOTHING.map(([what, situation]): [string, Situation, unknown[]] => [what, situation, NONE]),
  ['a new API server', atVersions({ apiServer: '1.35.99' }), ['2s', '960MiB', undefined]],
  ['a new kubelet', atVersions({ kubelet: '1.35.99' }), [undefined, undefined, '2s']],
  ['a Kubernetes patch', atVersions(allAt('control-plane', '1.35.99')), ALL],
  ['a flag', { patch: 'cluster: {apiServer: {extraArgs: {event-ttl: 2h}}}' }, ['2s', '960MiB', undefined]],
  ['another accepted CA', { patch: 'cluster: {acceptedCAs: [{crt: YQ==}]}' }, ALL],
])(
  'with %s, a machine of 0.6.0 gets the defaults only of the components that restart',
  async (_what, situation, expected) => {
    expect(tuningIn((await render(situation, 'live', UNTUNED)).text)).toEqual(expected);
  },
);

test('a config reboot brings a machine of 0.6.0 all defaults', async () => {
  expect(tuningIn((await render({}, 'reboot', UNTUNED)).text)).toEqual(ALL);
});

test.each(RESTARTS_NOTHING)('with %s, a machine keeps the defaults that it has', async (_what, situation) => {
  const { text } = await render(situation, 'live', (await render({})).text);
  expect(tuningIn(text)).toEqual(ALL);
});

test("a patch's value that is withdrawn gives way to the default", async () => {
  const patch = 'cluster: {apiServer: {extraArgs: {shutdown-watch-termination-grace-period: 9s}}}';
  expect(tuningIn((await render({}, 'live', (await render({ patch })).text)).text)).toEqual(ALL);
});

async function stagedOn(running: string, situation: Situation): Promise<string[]> {
  const staged: string[] = [];
  const tools = toolsFor(running, staged);
  const rows = rowsOf(situation);
  const machine = rows.machines[0]!;
  await stageTuning(tools.talos, await targetOf(tools, rows, machine), rows.cluster, machine);
  return staged;
}

test('before a Talos upgrade, a machine of 0.6.0 stages the defaults and no change that is still waiting', async () => {
  const [staged = ''] = await stagedOn(UNTUNED, { patch: 'machine: {nodeLabels: {team: orders}}' });
  expect(tuningIn(staged)).toEqual(ALL);
  expect(changedFields(parseConfigDocuments(UNTUNED), parseConfigDocuments(staged))).toEqual([
    'cluster.apiServer.env',
    'cluster.apiServer.extraArgs',
    'machine.kubelet.extraConfig',
  ]);
});

test('a machine that has the defaults, and a worker, stage nothing', async () => {
  expect(await stagedOn((await render({})).text, {})).toEqual([]);
  expect(await stagedOn(UNTUNED, { role: 'worker' })).toEqual([]);
});
