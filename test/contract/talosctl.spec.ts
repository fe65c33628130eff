import { execFile, execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { describeRenderedConfigs, minorOf } from '../conformance/rendered-configs';
import { temporaryDirectory } from '../support/simulated-cloud';
import { TalosProxyFixture } from '../support/talos-proxy-fixture';

const version = execFileSync('talosctl', ['version', '--client', '--short'], { encoding: 'utf8' });
const { dir, remove } = temporaryDirectory();
afterAll(() => remove());

function save(name: string, text: string): string {
  const file = path.join(dir, name);
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

describe(`talosctl validate, which knows layouts up to 1.${minorOf(version)}`, () => {
  const validate = (yaml: string): string =>
    execFileSync('talosctl', ['validate', '--mode', 'metal', '--config', save('config.yaml', yaml)], {
      encoding: 'utf8',
      stdio: 'pipe',
    });

  describeRenderedConfigs(
    (yaml) => expect(validate(yaml)).toContain('is valid for metal mode'),
    minorOf(version),
  );

  test('rejects an unknown field', () => {
    expect(() => validate('version: v1alpha1\nmachine: {tpye: worker}\n')).toThrow('tpye');
  });
});

describe('talosctl through the Talos API proxy', () => {
  let world: TalosProxyFixture;
  let talosconfig: string;
  beforeAll(async () => {
    world = await TalosProxyFixture.start();
    talosconfig = save('talosconfig', await world.talosconfig('acme', 'operator'));
  });
  afterAll(() => world.stop());

  // Asynchronous, because the proxy runs in this process.
  const versionOf = async (node: string): Promise<string> =>
    (await promisify(execFile)('talosctl', ['--talosconfig', talosconfig, '-n', node, 'version', '--short']))
      .stdout;

  test('reaches a machine by name', async () => {
    expect(await versionOf('worker-1')).toContain('v-of-worker-1');
  });

  test('reports an unknown machine', async () => {
    await expect(versionOf('nobody')).rejects.toThrow('NotFound');
  });
});
