/** The Proxmox tutorial, against a fake Proxmox in the LAN whose VMs are simulated machines. The tests run in order. */
import { until } from '../e2e/support/installation';
import { uuidOf, type FakeVm } from '../fakes/proxmox/cluster';
import { FakeProxmox } from '../fakes/proxmox/fake-proxmox';
import { SimulatedGuests } from '../fakes/proxmox/simulated-guests';
import { Checkout, SETTLE_MS } from './support/checkout';
import { commandsOf, HOST, LAN, WAIT_MS } from './support/shell';
import { SIMULATOR, Site } from './support/site';

jest.setTimeout(WAIT_MS);

const REPAIR_MS = 12 * 60_000;
const step = (heading: string): string => commandsOf('docs/tutorial.md', heading)[0]?.trim() ?? '';
const ADD = step('3. Add Proxmox');
/** `cluster check` refuses simulated machines. */
const CREATE = step('4. Create a cluster and check it').replace(/^quorate cluster check .*$/m, '');

const host = new Checkout('proxmox');
const site = new Site(`https://${HOST}/`);
let fake: FakeProxmox;
let tenantToken = '';
let controlPlane: FakeVm | undefined;
let worker: FakeVm | undefined;
let foreign: FakeVm | undefined;

const add = (answer: string, flags = ''): Promise<string> =>
  host.run(`echo ${answer} | ${ADD} ${flags} 2>&1`, { PROXMOX_TOKEN: fake.token });
const quorate = (args: string, QUORATE_TOKEN = tenantToken): Promise<string> =>
  host.run(`${/^quorate\(\).*?^\}/ms.exec(CREATE)?.[0] ?? ''}\nquorate ${args}`, { QUORATE_TOKEN });
const vmsOf = (role: string): FakeVm[] =>
  [...fake.vms.values()].filter(({ config }) => config['smbios1']?.includes(`version=${btoa(role)}`));
const holds = (what: string, ms: number, is: () => Promise<boolean> | boolean): Promise<true> =>
  until(what, ms, async () => (await is()) || undefined);
/** A backup proves that the control plane's etcd serves. */
const backUp = (): Promise<string> =>
  until('a backup succeeds', SETTLE_MS, () => quorate('backup create shop --wait'));

beforeAll(async () => {
  fake = await FakeProxmox.start(
    new SimulatedGuests(SIMULATOR.SIMULATOR_URL, SIMULATOR.SIMULATOR_TOKEN),
    LAN,
    8006,
  );
  const [init = '', up = ''] = step('1. Install Quorate').split('\n');
  await host.check();
  await host.run(`${init}; printf 'IMAGE_FACTORY_URL=\\nMACHINE_OUTAGE_SECONDS=30\\n' >> .env; ${up}`);
});
afterAll(() => Promise.all([site.stop(), host.removeAll(), fake.close()]));

test('an unconfirmed fingerprint, a missing privilege or a firewall that is off leaves .env unchanged', async () => {
  const before = host.read('.env');
  await expect(add('n')).rejects.toThrow(fake.fingerprint);
  expect(fake.requests).toBe(0);
  fake.acl.delete('/vms');
  await expect(add('y')).rejects.toThrow('pveum acl modify /vms');
  fake.acl.set('/vms', ['VM.Audit']);
  fake.firewallOptions = {};
  await expect(add('y')).rejects.toThrow('Clusters would not be isolated');
  fake.firewallOptions = { enable: 1 };
  expect(host.read('.env')).toBe(before);
});

test('the command offers an isolated class, and a second run changes no setting', async () => {
  expect(await add('y')).not.toContain(fake.token);
  expect(await quorate('offered-class list', host.setting('OPERATOR_TOKEN'))).toMatch(
    /^small +workers .*isolated/m,
  );
  const before = host.read('.env');
  await host.run('sh tools/add-proxmox.sh');
  expect(host.read('.env')).toBe(before);
  await host.waitForDoctor();
});

test('the cluster becomes Ready on two VMs, and no join ISO remains', async () => {
  tenantToken = (await host.run(`${CREATE}\necho; echo "$QUORATE_TOKEN"`)).split('\n').at(-1) ?? '';
  [controlPlane, worker] = [...vmsOf('control-plane'), ...vmsOf('worker')];
  expect([...fake.vms.values()]).toMatchObject([{ isRunning: true }, { isRunning: true }]);
  // The agent hears of each installation at its next inventory.
  await holds('no join ISO remains', REPAIR_MS, async () =>
    fake.hosts.every(({ isos }) => [...isos.keys()].every((iso) => !iso.includes('join'))),
  );
  await backUp();
});

test('a control plane on an offline host has an unknown power state, and is neither gone nor rebuilt', async () => {
  const vm = controlPlane!;
  fake.migrate(worker!, fake.hosts.find(({ name }) => name !== vm.host)!.name);
  fake.host(vm.host).isOnline = false;
  await fake.stop(vm);
  const request = `SELECT power_state FROM machine_requests WHERE id = '${uuidOf(vm)}'`;
  await holds('the provider answers', REPAIR_MS, async () => (await host.sql(request)) === 'unknown');
  expect(
    await host.sql('SELECT count(*) FROM machines WHERE missing_since IS NOT NULL OR gone_at IS NOT NULL'),
  ).toBe('0');
  await holds('the agent reports the host', SETTLE_MS, async () =>
    (await quorate('provider agents embedded -o json', host.setting('OPERATOR_TOKEN'))).includes(
      'offline host',
    ),
  );
  expect(vmsOf('control-plane')).toEqual([vm]);
});

test('its stopped VM is started once the host is back', async () => {
  fake.host(controlPlane!.host).isOnline = true;
  await holds('the VM runs', REPAIR_MS, () => controlPlane!.isRunning);
  await backUp();
  expect(vmsOf('control-plane')).toEqual([controlPlane]);
});

test('a destroyed one-machine control plane is rebuilt, although a foreign VM has its ID', async () => {
  const lost = controlPlane!;
  await fake.destroy(lost);
  foreign = Object.assign(fake.addForeignVm(lost.vmid, lost.host), { pool: 'quorate' });
  await holds('the backup is restored', REPAIR_MS, async () =>
    /\bRestored\b/.test(await quorate('events --cluster shop --limit 200 -o json')),
  );
  await backUp();
  expect(vmsOf('control-plane').map(uuidOf)).toEqual([expect.not.stringContaining(uuidOf(lost))]);
});

test('deleting the cluster destroys a migrated VM, and leaves the foreign VM untouched', async () => {
  fake.migrate(worker!, fake.hosts.find(({ name }) => name !== worker!.host)!.name);
  await quorate('cluster delete shop --confirm shop --wait --timeout 10m');
  expect([...fake.vms.values()]).toEqual([foreign]);
  expect(foreign).toMatchObject({ isRunning: true, starts: 0, firewall: { rules: [] } });
  expect(Object.keys(foreign!.config)).toEqual(['name', 'memory', 'smbios1']);
});
