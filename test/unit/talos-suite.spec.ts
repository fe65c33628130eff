/** The parts of `npm run test:talos` that need no machine. */
import { parseTemplate } from '../../src/domain/template/parse-template';
import { parseOptions } from '../talos/options';
import { runStages } from '../talos/run-stages';
import { renderTemplate } from '../talos/template';

it.each([
  ['', /missing required argument 'address'/],
  ['192.0.2.1:50000', /without a port/],
  ['192.0.2.1 192.0.2.2', /1, 3 or 5 control-plane machines, got 2/],
  ['192.0.2.1 --worker 192.0.2.1', /listed twice/],
  ['192.0.2.1 --patch missing.yaml', /Cannot read .*missing.yaml \(ENOENT\)/],
  ['192.0.2.1 --talos-version 1.13', /full version/],
  ['192.0.2.1 --stage-minutes 0', /from 1 to 999/],
])('rejects the arguments "%s"', (args, message) => {
  expect(() => parseOptions(args.split(' ').filter(Boolean))).toThrow(message);
});

it('renders a valid template with each machine in its role', () => {
  const uuid = (n: number) => `5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f0${n}`;
  const machines = [1, 2].map((n) => ({ address: `192.0.2.${n}`, uuid: uuid(n) }));
  const options = parseOptions(
    '192.0.2.2 --worker 192.0.2.1 --install-disk /dev/sdb --talos-version v1.12.6'.split(' '),
  );
  const text = renderTemplate(options, machines, { v: '2' });
  expect(parseTemplate({ text, fileName: 'template.yaml', files: {} }).spec).toMatchObject({
    talosVersion: '1.12.6',
    controlPlane: { source: { machineIds: [uuid(2)] }, patches: [{ name: 'api-server' }] },
    workers: [{ source: { machineIds: [uuid(1)] } }],
    machines: [{ installDisk: '/dev/sdb' }, { installDisk: '/dev/sdb' }],
  });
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
