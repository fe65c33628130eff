import { aMachineRow } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { readInstallerVariant } from './prepare-installer';

const TARGET = { talosEndpoint: 'm.test:50000', kubernetesEndpoint: 'm.test:6443', role: 'worker' } as const;

function install(running: string, probed: string | undefined) {
  const image = { platform: 'nocloud', secureBoot: false, schematicId: running };
  const { talos } = stepTools({ talos: { readRunningImage: async () => image } });
  return readInstallerVariant(
    talos,
    TARGET,
    aMachineRow('m', { history: { schematicId: probed } }),
    'maintenance',
  );
}

test.each([
  ['failed to read its schematic', undefined],
  ['came before it listed its extensions', ''],
])('a machine with extensions is not installed if its probe %s', async (_, probed) => {
  await expect(install('with-agent', probed)).rejects.toMatchObject({ code: 'IMAGE_NOT_PROBED' });
});

test.each([
  ['the probed schematic', 'with-agent', 'with-agent'],
  ['no schematic', '', undefined],
])('a machine with %s is installed', async (_, running, probed) => {
  expect(await install(running, probed)).toEqual({ platform: 'nocloud', secureBoot: false });
});
