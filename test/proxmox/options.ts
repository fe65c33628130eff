/** The arguments of `npm run test:proxmox`. Those that describe Proxmox are the same as for tools/add-proxmox.sh. */
import { parseArgs } from 'node:util';
import { FLAGS, optionsOf, variableOf, type Settings } from '../../src/agent/add-proxmox/add-proxmox';
import { readImageFactory } from '../../src/agent/read-main-options';
import { Reader, SettingsError } from '../../src/agent/sdk/agent-settings';

export const USAGE = `Usage: PROXMOX_TOKEN=TOKEN npm run test:proxmox -- URL... --addresses FIRST-LAST/PREFIX --gateway ADDRESS [OPTION...]

Runs the conformance check and the provider's scenarios on a Proxmox VE cluster. It changes only its pool, at least seven
unused addresses and their VM IDs, and the ISO storage, and it removes what it created.

  --pool NAME            an empty resource pool (default: quorate-test)
  --first-vm-id ID       the VM ID for the first address (default: 9000)
  --fingerprint LIST     the certificates' SHA-256 fingerprints; or set PROXMOX_CA_FILE
  --link HOST:PORT       let the conformance check's machines boot Talos and join here; without it, joins are simulated
  --only TEXT            run only the scenarios whose title contains this text
  --disposable-hosts CMD also break the hosts and send real frames. CMD runs a command as root on the host {host},
                         such as 'ssh root@{host}'. It is refused if any guest exists outside the pool.

It also takes the options for storage and network of tools/add-proxmox.sh, and IMAGE_FACTORY_URL.
Exit codes: 0 if all scenarios pass, 1 if one fails, 2 if the stage cannot start.`;

const LEAST_ADDRESSES = 7;

export interface StageOptions {
  readonly settings: Settings;
  readonly imageFactory: string;
  readonly link?: string | undefined;
  readonly only: string;
  /** The command that reaches a host, with `{host}` for its name. */
  readonly hostCommand?: string | undefined;
}

/** Undefined for --help. */
export function readStageOptions(args: readonly string[], env: NodeJS.ProcessEnv): StageOptions | undefined {
  const text = { type: 'string' } as const;
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      ...Object.fromEntries(FLAGS.map((flag) => [flag, text])),
      link: text,
      only: text,
      'disposable-hosts': text,
      help: { type: 'boolean' },
    },
  });
  const { link, only = '', 'disposable-hosts': hostCommand, help, ...flags } = values;
  if (help === true) {
    return undefined;
  }
  if (hostCommand?.includes('{host}') === false) {
    throw new SettingsError("--disposable-hosts needs a command with {host}, such as 'ssh root@{host}'");
  }
  // No other variable is read, so that an agent's own pool and range are never used by accident.
  const settings = {
    PROXMOX_URL: positionals.join(','),
    PROXMOX_TOKEN: env['PROXMOX_TOKEN'] ?? '',
    PROXMOX_CA_FILE: env['PROXMOX_CA_FILE'] ?? '',
    PROXMOX_POOL: 'quorate-test',
    PROXMOX_FIRST_VM_ID: '9000',
    ...Object.fromEntries(Object.entries(flags).map(([flag, value]) => [variableOf(flag), String(value)])),
  };
  const reader = new Reader(env);
  const imageFactory = readImageFactory(reader);
  if (reader.problems.length > 0) {
    throw new SettingsError(reader.problems.join('\n'));
  }
  if (optionsOf(settings, imageFactory).range.addresses.length < LEAST_ADDRESSES) {
    throw new SettingsError(`--addresses needs at least ${LEAST_ADDRESSES} addresses`);
  }
  return { settings, imageFactory, link, only, hostCommand };
}
