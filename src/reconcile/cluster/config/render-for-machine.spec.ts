import { A_SPEC } from '../../../../test/support/a-cluster';
import { aDisk } from '../../../../test/support/a-disk';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import type { ConfigMode, RunningImage } from '../../ports/talos-machines';
import type { StepTools } from '../step-tools';
import { renderForMachine } from './render-for-machine';

const METAL: RunningImage = { platform: 'metal', secureBoot: false, schematicId: '' };

const toolsFor = (image: RunningImage): StepTools =>
  stepTools({
    talos: {
      readRunningImage: async () => image,
      listDisks: async () => ['sda', 'sdb'].map((name) => aDisk(name, { content: 'data' })),
    },
    settings: { linkUrl: 'https://link.test' },
  });

function render(
  content: string,
  mode: ConfigMode = 'maintenance',
  own: Partial<ClusterSpec['machines'][number]> = {},
  { image = METAL, createdWithTalos = A_SPEC.talosVersion, linked = false } = {},
) {
  const machine = aMachineRow('m', { hostname: 'assigned', ...(linked && { linked }) });
  const spec = {
    ...A_SPEC,
    machines: [{ machineId: 'm', patches: [], labels: {}, annotations: {}, locked: false, ...own }],
  };
  const rows = clusterRows({
    cluster: { createdWithTalos, spec },
    sets: [aSetRow({ name: 'workers', role: 'worker' })],
    machines: [machine],
    patches: [{ name: 'p', weight: 100, origin: 'tenant', content }],
  });
  return renderForMachine(toolsFor(image), rows, machine, mode);
}

test('a patch names the install disk unless the Machine document does, and the disk must exist', async () => {
  const patch = 'machine: {install: {disk: /dev/sdb}}';
  expect(await render(patch)).toMatchObject({ faults: [], text: expect.stringContaining('disk: /dev/sdb') });
  expect((await render(patch, 'maintenance', { installDisk: '/dev/sda' })).text).toContain('disk: /dev/sda');
  expect((await render(patch.replace('sdb', 'sdc'))).faults.join()).toContain(
    '/dev/sdc is not a usable disk',
  );
});

test.each([
  ['stable', 'live', false],
  ['off', 'maintenance', false],
  ['off', 'live', true],
] as const)('with auto: %s, a %s config has the assigned hostname: %s', async (auto, mode, expected) => {
  const { text } = await render(`{apiVersion: v1alpha1, kind: HostnameConfig, auto: ${auto}}`, mode);
  expect(text.includes('hostname: assigned')).toBe(expected);
});

const LABEL = 'machine: {nodeLabels: {a: b}}';

test('the platform and Secure Boot change the installer, but not the config hash', async () => {
  const signed = await render(LABEL, 'live', {}, { image: { ...METAL, platform: 'aws', secureBoot: true } });
  expect(signed.text).toContain('factory.talos.dev/aws-installer-secureboot/');
  expect(signed.hash).toBe((await render(LABEL, 'live')).hash);
});

test('a board whose overlay no probe has seen gets no config yet', async () => {
  const image = { ...METAL, overlay: { image: 'siderolabs/sbc-raspberrypi', name: 'rpi_generic' } };
  await expect(render(LABEL, 'maintenance', {}, { image })).rejects.toMatchObject({ kind: 'stale' });
});

test.each([
  ['1.11.6', true, LABEL, ['siderolink.api=https://link.test']],
  ['1.11.6', false, LABEL, []],
  ['1.12.0', true, LABEL, []],
  ['1.11.6', true, 'machine: {install: {grubUseUKICmdline: true}}', []],
  ['1.12.0', true, 'machine: {install: {grubUseUKICmdline: false}}', ['siderolink.api=https://link.test']],
  ['1.11.6', true, 'machine: {install: {extraKernelArgs: [siderolink.api=own]}}', ['siderolink.api=own']],
])(
  'created with %s, linked: %s and patched with %s, GRUB gets %j',
  async (createdWithTalos, linked, patch, args) => {
    const { text, faults } = await render(patch, 'live', {}, { createdWithTalos, linked });
    expect(text.match(/siderolink\.api=\S+/g) ?? []).toEqual(args);
    expect(faults).toEqual([]);
  },
);

test.each(['machine: {install: {diskSelector: {size: "< 200GB"}}}', LABEL])(
  'with the patch %s, Talos is installed beside a data disk that is listed first',
  async (content) => {
    const machine = aMachineRow('m', { hasDataDisk: true });
    const rows = clusterRows({
      sets: [aSetRow({ name: 'workers', role: 'worker' })],
      machines: [machine],
      patches: [{ name: 'p', weight: 100, origin: 'tenant', content }],
    });
    const disks = [aDisk('vda', { serial: 'quorate-data' }), aDisk('vdb')];
    const tools = stepTools({ talos: { readRunningImage: async () => METAL, listDisks: async () => disks } });
    const { text, faults, installDisk } = await renderForMachine(tools, rows, machine, 'maintenance');
    expect({ faults, installDisk }).toEqual({ faults: [], installDisk: '/dev/vdb' });
    expect(text).toContain('disk: /dev/vdb');
    expect(text).not.toContain('diskSelector');
  },
);
