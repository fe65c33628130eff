/** `npm run test:proxmox`: the conformance check and the provider's scenarios, on a real Proxmox VE cluster. */
import { requireReady } from '../../src/agent/add-proxmox/add-proxmox';
import { readRelease, readZoneOf } from '../../src/agent/providers/proxmox/read-host';
import { addressOf } from '../../src/agent/providers/proxmox/vm-config';
import { VmFinder } from '../../src/agent/providers/proxmox/vm-finder';
import { SettingsError } from '../../src/agent/sdk/agent-settings';
import { messageOf } from '../../src/agent/sdk/provider-connection';
import { checkConformance } from './conformance';
import { FAULT_SCENARIOS } from './fault-scenarios';
import { ShellFaults, type HostFaults } from './host-faults';
import { Lab, SITE } from './lab';
import { MIGRATION_SCENARIOS } from './migration-scenarios';
import { readStageOptions, USAGE, type StageOptions } from './options';
import { SCENARIOS, type Scenario } from './scenarios';
import { STRICT_SCENARIOS } from './strict-scenarios';
import { TENANCY_SCENARIOS } from './tenancy-scenarios';

type Print = (line: string) => void;

/** @returns the exit code: 0 if all scenarios passed, 1 if one failed, 2 if the stage could not start. */
export async function main(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  print: Print,
  pollMs?: number,
): Promise<number> {
  let options: StageOptions | undefined;
  let lab: Lab;
  try {
    options = readStageOptions(args, env);
    if (options === undefined) {
      print(USAGE);
      return 0;
    }
    lab = new Lab(options.settings, options.imageFactory, pollMs);
    await requireOwnPlace(lab, options.hostCommand !== undefined);
    const sdnZone = (await readZoneOf(lab.api, lab.options.bridge))?.zone ?? lab.options.sdnZone;
    await requireReady(lab.api, { ...lab.options, sdnZone });
  } catch (error) {
    print(`${messageOf(error)}\nFor usage, run: npm run test:proxmox -- --help`);
    return 2;
  }
  try {
    return (await runScenarios(lab, options, print)) ? 0 : 1;
  } catch (error) {
    print(
      `The stage could not clean up: ${messageOf(error)}\nIts next run first removes the VMs that are left.`,
    );
    return 1;
  }
}

/** Refuses a pool, an ID or an address that another guest has. What an interrupted run left is the stage's own. */
async function requireOwnPlace(lab: Lab, breaksHosts: boolean): Promise<void> {
  const { pool, range, firstVmId } = lab.options;
  const { guests, vms, hosts } = await new VmFinder(lab.options).survey(lab.api, true);
  for (const { vmid, pool: its } of guests) {
    const vm = vms.find((one) => one.vmid === vmid);
    const address = vm && addressOf(vm.config);
    const conflicts = [
      its === pool && `is in the pool ${pool}. Name an empty pool with --pool`,
      breaksHosts && 'exists outside the pool, so the hosts are not disposable. Leave out --disposable-hosts',
      vmid >= firstVmId &&
        vmid < firstVmId + range.addresses.length &&
        'has one of the IDs. Choose others with --first-vm-id',
      range.addresses.some((one) => one === address) &&
        'has one of the addresses. Choose others with --addresses',
    ].filter((conflict) => conflict !== false);
    if (conflicts[0] !== undefined && !(its === pool && vm?.identity?.site === SITE)) {
      throw new SettingsError(`The guest ${vmid} ${conflicts[0]}.`);
    }
  }
  const offline = hosts.find(({ isOnline }) => !isOnline);
  if (offline !== undefined) {
    throw new SettingsError(`The host ${offline.name} is offline. The stage needs all hosts.`);
  }
}

async function runScenarios(
  lab: Lab,
  { link, only, hostCommand }: StageOptions,
  print: Print,
): Promise<boolean> {
  const faults = hostCommand === undefined ? undefined : new ShellFaults(hostCommand);
  const scenarios: [string, Scenario][] = [
    [
      `the conformance check passes, with ${link === undefined ? 'simulated' : 'real'} joins`,
      () => checkConformance(lab, link).then(() => undefined),
    ],
    ...Object.entries({ ...SCENARIOS, ...TENANCY_SCENARIOS }),
    ...Object.entries({ ...FAULT_SCENARIOS, ...MIGRATION_SCENARIOS, ...STRICT_SCENARIOS }).map(
      ([title, scenario]): [string, Scenario] => [
        title,
        async () => (faults === undefined ? 'it needs --disposable-hosts' : scenario(lab, faults)),
      ],
    ),
  ];
  const { major, minor } = await readRelease(lab.api);
  print(
    `Proxmox VE ${major}.${minor} on ${(await lab.hosts()).join(', ')}. The scenarios simulate their machines' joins.`,
  );
  const isosBefore = await lab.isos();
  const counts = { passed: 0, failed: 0 };
  const interruption = new AbortController();
  const interrupt = (): void => {
    print('The stage ends after this scenario, and cleans up. Interrupt again to end it now.');
    interruption.abort();
  };
  process.once('SIGINT', interrupt);
  await lab.cleanUp();
  for (const [title, scenario] of scenarios.filter(([one]) => one.includes(only))) {
    try {
      const skipped = interruption.signal.aborted ? 'interrupted' : await scenario(lab);
      if (skipped !== undefined) {
        print(`skipped  ${title}: ${skipped}`);
        continue;
      }
      counts.passed += 1;
      print(`passed   ${title}`);
    } catch (error) {
      counts.failed += 1;
      print(`FAILED   ${title}\n${messageOf(error).replace(/^/gm, '         ')}`);
    }
    await restore(lab, faults);
  }
  process.off('SIGINT', interrupt);
  await lab.removeDownloads(isosBefore);
  print(`${counts.passed} passed, ${counts.failed} failed`);
  return counts.failed === 0 && counts.passed > 0 && !interruption.signal.aborted;
}

export async function restore(lab: Lab, faults: HostFaults | undefined): Promise<void> {
  await faults?.heal();
  await lab.until('all hosts are back', async () => {
    const sizes = await lab.api.get<{ status?: string }[]>('/cluster/resources', { type: 'node' });
    return sizes.every(({ status }) => status === 'online');
  });
  await lab.cleanUp();
  await faults?.cleanUp();
}
