/** The scenarios of `npm run test:proxmox`, on the fake. */
import { FakeFaults } from '../fakes/proxmox/fake-faults';
import { FakeProxmox } from '../fakes/proxmox/fake-proxmox';
import { InProcessConnections } from '../fakes/proxmox/in-process-connections';
import { checkConformance } from '../proxmox/conformance';
import { FAULT_SCENARIOS } from '../proxmox/fault-scenarios';
import { Lab } from '../proxmox/lab';
import { MIGRATION_SCENARIOS } from '../proxmox/migration-scenarios';
import { main } from '../proxmox/run-stage';
import { SCENARIOS } from '../proxmox/scenarios';
import { STRICT_SCENARIOS } from '../proxmox/strict-scenarios';
import { TENANCY_SCENARIOS } from '../proxmox/tenancy-scenarios';

let fake: FakeProxmox;
let lab: Lab;

beforeEach(async () => {
  const nothing = async (): Promise<void> => undefined;
  fake = await FakeProxmox.start({ start: nothing, stop: nothing, destroy: nothing });
  const PROXMOX_URL = ['pve1', 'pve2'].map((host) => fake.urlOf(host)).join(',');
  lab = new Lab(
    {
      ...fake.settings,
      PROXMOX_URL,
      PROXMOX_ADDRESSES: '10.77.0.200-10.77.0.209/24',
      PROXMOX_GATEWAY: '10.77.0.1',
    },
    'https://factory.example',
    1,
    (access) => new InProcessConnections(fake, access),
  );
});
afterEach(() => fake.close());

it('the provider passes every conformance check, and leaves no VM, volume or join ISO', async () => {
  // A machine that joined for an earlier lease holder is finished only once it has been up for some minutes.
  fake.beforeCall = () => fake.vms.forEach((vm) => (vm.uptimeSeconds += 60));
  await checkConformance(lab);
  expect(fake.hosts.flatMap(({ volumes }) => [...volumes])).toEqual([]);
});

it.each(
  Object.entries({
    ...SCENARIOS,
    ...TENANCY_SCENARIOS,
    ...FAULT_SCENARIOS,
    ...MIGRATION_SCENARIOS,
    ...STRICT_SCENARIOS,
  }),
)('%s', async (_, scenario) => {
  ['second', 'thick', 'thick-safe'].forEach((name) => fake.addStorage(name));
  fake.storageSettings.set('thick', { type: 'lvm', vgname: 'a' });
  fake.storageSettings.set('thick-safe', { type: 'lvm', vgname: 'b', saferemove: 1 });
  await expect(scenario(lab, new FakeFaults(fake))).resolves.toBeUndefined();
});

describe('the command', () => {
  async function run(...flags: string[]): Promise<[number, string]> {
    const lines: string[] = [];
    const network = ['--addresses', '198.51.100.220-198.51.100.226/24', '--gateway', '198.51.100.1'];
    const args = [fake.url, ...network, '--fingerprint', fake.fingerprint, '--pool', 'quorate', ...flags];
    const code = await main(args, { PROXMOX_TOKEN: fake.token }, (line) => lines.push(line), 5);
    return [code, lines.join('\n')];
  }

  it('a run beside another guest leaves that guest, and nothing of its own', async () => {
    const foreign = fake.addForeignVm(100);
    expect(await run('--only', 'two ')).toEqual([0, expect.stringMatching(/\n2 passed, 0 failed$/)]);
    expect([...fake.vms.values()]).toEqual([foreign]);
    expect(fake.hosts.flatMap(({ isos, volumes }) => [...isos.keys(), ...volumes])).toEqual([]);
  });

  it('a failed scenario gives exit code 1, and its VM is removed', async () => {
    fake.taskFailures.set('qmpause', 'busy');
    expect(await run('--only', 'paused')).toEqual([1, expect.stringMatching(/busy\n0 passed, 1 failed$/)]);
    expect(fake.vms.size).toBe(0);
  });

  it.each<[string, () => unknown, string[]]>([
    [
      'The guest 100 exists outside the pool',
      () => fake.addForeignVm(100),
      ['--disposable-hosts', 'false {host}'],
    ],
    ['The guest 100 is in the pool', () => (fake.addForeignVm(100).pool = 'quorate'), []],
    ['The guest 9004 has one of the IDs', () => fake.addForeignVm(9004), []],
    [
      'has one of the addresses',
      () => (fake.addForeignVm(100).config['ipconfig0'] = 'ip=198.51.100.221/24'),
      [],
    ],
    ['pveum pool add quorate', () => fake.pools.clear(), []],
  ])('it refuses to start, and changes nothing: %s', async (text, prepare, flags) => {
    prepare();
    expect(await run(...flags)).toEqual([2, expect.stringContaining(text)]);
    expect(fake.calls.filter(({ route }) => !route.startsWith('GET'))).toEqual([]);
  });
});
