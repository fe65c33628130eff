import { A_SPEC } from '../../../../test/support/a-cluster';
import { PLACEHOLDER_SECRETS } from '../../../domain/machine-config/render/placeholder-secrets';
import type { ConfigMode } from '../../ports/talos-machines';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { renderForMachine } from './render-for-machine';

const tools = {
  secrets: { load: async () => PLACEHOLDER_SECRETS },
  talos: {
    listDisks: async () =>
      ['/dev/sda', '/dev/sdb'].map((dev_path) => ({ dev_path, size: 1e11, content: 'data', symlinks: [] })),
  },
  around: { gatewayPort: 443, discoveryUrl: 'https://discovery.test/' },
} as unknown as StepTools;

function render(content: string, mode: ConfigMode = 'maintenance', own: object = {}) {
  const machine = { id: 'm', setId: 's', hostname: 'assigned', history: {} } as MachineRow;
  const spec = { ...A_SPEC, machines: [{ machineId: 'm', ...own }] };
  const rows = {
    cluster: { name: 'a', endpointHost: 'a.test', createdWithTalos: spec.talosVersion, spec, schematics: {} },
    sets: [{ id: 's', name: 'workers', role: 'worker' }],
    machines: [machine],
    patches: [{ name: 'p', weight: 100, origin: 'tenant', content }],
  } as unknown as ClusterRows;
  return renderForMachine(tools, rows, machine, mode);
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
