/** A pipeline upgrades a cluster whose worker boots its old image, and is run again. The tests run in order. */
import { FakeTerminal } from '../fakes/terminal';
import { Installation, READY_MS } from './support/installation';

jest.setTimeout(2 * READY_MS);
const terminal = new FakeTerminal();
let installation: Installation;

const RETRY = 'quorate cluster rollout retry shop';

const template = (talos: string): string => `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: ${talos} }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
name: web
machineClass: { name: small, size: 1 }
`;

function run(command: string, talos = 'v1.13.9'): Promise<number> {
  terminal.stdin = template(talos);
  return terminal.run(...command.split(' '));
}

async function setWorkerFault(kind: string): Promise<void> {
  for (const { ref } of await installation.cloudMachines('demo-lab')) {
    await installation.simulator('PUT', '/faults', { machine: ref, kind });
  }
}

beforeAll(async () => {
  installation = await Installation.start({ SIMULATOR_ETCD: 'modelled', SIMULATOR_LATENCY_MS: '0' });
  terminal.env['QUORATE_DATA_DIR'] = installation.dir;
  terminal.pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms).unref());
  await run('machine-class create small --provider simulated --cpus 2 --memory-gib 4');
});
afterAll(async () => {
  terminal.remove();
  await installation.remove();
});

test('a cluster that is still being created accepts an upgrade', async () => {
  expect(await run('template sync -f -', 'v1.13.8')).toBe(0);
  expect(await run('cluster upgrade shop --talos v1.13.9 --dry-run')).toBe(0);
  expect(await run('template sync -f - --wait', 'v1.13.8')).toBe(0);
});

test('a worker that boots its old image fails the step that upgrades Talos', async () => {
  await setWorkerFault('roll-back');
  expect(await run('template sync -f - --wait')).toBe(8);
  expect(terminal.stderr.match(/(?<=Upgrading Talos: )[a-z]+/g)).toEqual(['running', 'failed']);
});

test.each(['template sync -f -', 'cluster upgrade shop --talos v1.13.9', 'cluster resize shop xs'])(
  '"%s" then warns of the halt, and exits with 8 under --wait',
  async (command) => {
    expect(await run(command)).toBe(0);
    expect(terminal.stderr).toContain(RETRY);
    expect(await run(`${command} --wait`)).toBe(8);
    expect(terminal.stderr).toContain('is halted [ROLLED_BACK]');
    expect(terminal.stderr).toContain(`Next: ${RETRY}`);
  },
);

test.each(['template diff -f -', 'cluster upgrade shop --talos v1.13.9 --dry-run'])(
  '"%s" warns of the halt',
  async (command) => {
    expect(await run(command)).toBe(0);
    expect(terminal.stderr).toContain(RETRY);
  },
);

test('after a later change has succeeded, "template status --wait" still exits with 8', async () => {
  terminal.stdin = template('v1.13.9').replace('name: shop', 'name: shop\nlabels: { team: web }');
  expect(await terminal.run('template', 'sync', '-f', '-', '--wait')).toBe(0);
  expect(terminal.stderr).toContain('stays given up');
  expect(await run('template status -f - --wait')).toBe(8);
  expect(terminal.stderr).toContain(`Next: ${RETRY}`);
  expect(await run('template sync -f - --wait')).toBe(0);
});

test('"template status" does not say "in sync", and "cluster upgrades" says why the cluster cannot return', async () => {
  expect(await run('template status -f -')).toBe(0);
  expect(terminal.stdout).toContain('a halted change of the template is not applied');
  expect(await run('cluster upgrades shop')).toBe(0);
  // The control plane has the new release, which works.
  expect(terminal.stdout).toMatch(/1\.13\.8 +no .* is a downgrade, because .* runs Talos 1\.13\.9/);
});

test('right after a retry, the same sync waits for the upgrade and succeeds', async () => {
  await setWorkerFault('none');
  expect(await run('cluster rollout retry shop')).toBe(0);
  expect(await run('template sync -f - --wait')).toBe(0);
  expect(terminal.stderr).toContain('Upgrading Talos: done');
});
