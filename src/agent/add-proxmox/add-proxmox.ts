/** The checks of tools/add-proxmox.sh. They change nothing, and return the settings for `.env`. */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { readHosts } from '../providers/proxmox/cluster-view';
import { findSubnetOverlap } from '../providers/proxmox/default-subnets';
import { findGaps, type Gap } from '../providers/proxmox/isolation/find-gap';
import { guardInstallCommand } from '../providers/proxmox/isolation/guard';
import { ProxmoxApi } from '../providers/proxmox/proxmox-api';
import { ProxmoxConnections, readCertificate } from '../providers/proxmox/proxmox-connection';
import { readProxmoxOptions, type ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import { readZoneOf } from '../providers/proxmox/read-host';
import { Reader, SettingsError } from '../sdk/agent-settings';
import { messageOf } from '../sdk/provider-connection';
import { findLacks } from './find-lacks';
import { findWarnings } from './find-warnings';
import { describeLacks } from './lack';

const LIMIT_MS = 5 * 60_000;
export const FLAGS = [
  'addresses',
  'gateway',
  'nameservers',
  'storage',
  'worker-storage',
  'zeroed-storages',
  'worker-disk-rate',
  'worker-disk-iops',
  'worker-network-rate',
  'memory-reserve',
  'disk-overcommit',
  'cpu-type',
  'iso-storage',
  'pool',
  'bridge',
  'vlan',
  'sdn-zone',
  'first-vm-id',
  'service-addresses',
  'service-cidrs',
  'egress-cidrs',
  'fingerprint',
];

export type Settings = Readonly<Record<string, string>>;

export interface Operator {
  readonly say: (text: string) => void;
  /** Resolves to the answer, which is empty if there is no input. */
  readonly ask: (question: string) => Promise<string>;
}

export const variableOf = (flag: string): string => `PROXMOX_${flag.toUpperCase().replaceAll('-', '_')}`;

/**
 * @param stored the token, and the settings of an earlier run.
 * @param imageFactory the URL from which the hosts will download Talos.
 * @param ownAddresses those at which Quorate is reached.
 * @throws SettingsError or ProviderError with what the operator has to do.
 */
export async function addProxmox(
  argv: readonly string[],
  stored: Settings,
  imageFactory: string,
  operator: Operator,
  ownAddresses: readonly string[] = [],
): Promise<Settings> {
  const { given, acceptsSharedNetwork } = readArguments(argv);
  const wanted: Settings = { ...stored, ...given };
  checkSubnets(
    optionsOf(wanted, imageFactory),
    wanted['PROXMOX_ADDRESSES'] === stored['PROXMOX_ADDRESSES'],
    operator,
  );
  const own = optionsOf(wanted, imageFactory).serviceRange.find((one) => ownAddresses.includes(one));
  if (own !== undefined) {
    throw new SettingsError(
      `--service-addresses contains ${own}, which Quorate has. Choose unused addresses.`,
    );
  }
  const isGiven = given['PROXMOX_FINGERPRINT'] !== undefined;
  const fingerprints = await confirmCertificates(optionsOf(wanted, imageFactory), isGiven, operator);
  const settings = {
    PROXMOX_WORKERS_JOIN_TOKEN: `qj_${randomBytes(32).toString('hex')}`,
    ...wanted,
    PROXMOX_FINGERPRINT: fingerprints.join(','),
  };
  const access = optionsOf(settings, imageFactory);
  const connections = new ProxmoxConnections(access);
  try {
    const api = new ProxmoxApi(access, connections, AbortSignal.timeout(LIMIT_MS));
    const sdnZone = (await readZoneOf(api, access.bridge))?.zone;
    await requireReady(api, { ...access, sdnZone: sdnZone ?? access.sdnZone });
    const gaps = await findGaps(api, await readHosts(api), access);
    if (gaps.length > 0 && !acceptsSharedNetwork) {
      throw new SettingsError(describeGaps(gaps));
    }
    for (const warning of await findWarnings(api, access)) {
      operator.say(`Warning: ${warning}`);
    }
    const shared = gaps[0] === undefined ? '' : `, but clusters are not isolated: ${gaps[0].reason}`;
    operator.say(`Proxmox is ready${shared}.`);
    return { ...settings, ...(sdnZone !== undefined && { PROXMOX_SDN_ZONE: sdnZone }) };
  } finally {
    connections.destroy();
  }
}

/** A range that is in use already gets only a warning, so that other settings can still be changed. */
function checkSubnets(options: ProxmoxOptions, isInUse: boolean, { say }: Operator): void {
  const overlap = findSubnetOverlap(options);
  if (overlap?.isFatal === true && !isInUse) {
    throw new SettingsError(overlap.message);
  }
  if (overlap !== undefined) {
    say(`Warning: ${overlap.message}`);
  }
}

export async function requireReady(api: ProxmoxApi, options: ProxmoxOptions): Promise<void> {
  const lacks = await findLacks(api, options);
  if (lacks.length > 0) {
    const head =
      'Proxmox is not ready. Run the indented commands on one of its hosts, and then this one again.';
    throw new SettingsError([head, ...describeLacks(lacks)].join('\n'));
  }
}

function describeGaps(gaps: readonly Gap[]): string {
  const commands = gaps.flatMap(({ unguarded: host }) =>
    host === undefined ? [] : `  ${guardInstallCommand(host.ip ?? host.name)}`,
  );
  const guard =
    "Proxmox's firewall lets crafted frames pass, so each host needs the guard. Run this in this checkout:";
  return [
    'Clusters would not be isolated. See "Network isolation" and "Old data on new disks" in docs/how-to/proxmox.md.',
    ...gaps.filter(({ unguarded }) => unguarded === undefined).map(({ reason }) => `- ${reason}`),
    ...(commands.length === 0 ? [] : [guard, ...commands]),
    'Then run this command again. If all tenants trust each other, add --accept-shared-network instead.',
  ].join('\n');
}

function readArguments(argv: readonly string[]): { given: Settings; acceptsSharedNetwork: boolean } {
  try {
    const { values, positionals } = parseArgs({
      args: [...argv],
      allowPositionals: true,
      options: {
        ...Object.fromEntries(FLAGS.map((flag) => [flag, { type: 'string' } as const])),
        'accept-shared-network': { type: 'boolean' },
      },
    });
    const { 'accept-shared-network': acceptsSharedNetwork = false, ...flags } = values;
    const url = positionals.length === 0 ? {} : { url: positionals.join(',') };
    const given = Object.entries({ ...url, ...flags }).map(([flag, value]): [string, string] => [
      variableOf(flag),
      String(value)
        .trim()
        .replace(/[\s,]+/g, ','),
    ]);
    return { given: Object.fromEntries(given), acceptsSharedNetwork };
  } catch (error) {
    throw new SettingsError(`${messageOf(error).split('. ')[0] ?? ''}. See: sh tools/add-proxmox.sh --help`);
  }
}

export function optionsOf(settings: Settings, imageFactory: string): ProxmoxOptions {
  const reader = new Reader(settings);
  const options = readProxmoxOptions(reader, imageFactory);
  if (reader.problems.length > 0) {
    const names = new Map(FLAGS.map((flag) => [variableOf(flag), `--${flag}`])).set('PROXMOX_URL', 'The URL');
    const lines = reader.problems.map((one) => one.replace(/^\w+/, (key) => names.get(key) ?? key));
    throw new SettingsError([...lines, 'See: sh tools/add-proxmox.sh --help'].join('\n'));
  }
  return options;
}

/** Returns the fingerprints to pin. Certificates from a public CA need none, and may then be renewed freely. */
async function confirmCertificates(
  { urls, fingerprints }: ProxmoxOptions,
  isGiven: boolean,
  { say, ask }: Operator,
): Promise<readonly string[]> {
  const certificates = await Promise.all(urls.map(async (url) => ({ url, ...(await readCertificate(url)) })));
  if (!isGiven && certificates.every(({ isPublic }) => isPublic)) {
    return [];
  }
  for (const { url, fingerprint } of certificates.filter((one) => !fingerprints.includes(one.fingerprint))) {
    say(`The certificate of ${url} has this SHA-256 fingerprint:\n  ${fingerprint}`);
    if (
      isGiven ||
      !/^y(es)?$/i.test(await ask('Does `pvenode cert info` on that host print the same? [y/N] '))
    ) {
      const reason = isGiven
        ? 'is not the one in --fingerprint'
        : 'was not confirmed by an answer or by --fingerprint';
      throw new SettingsError(`The fingerprint ${reason}. The token was not sent.`);
    }
  }
  return certificates.map(({ fingerprint }) => fingerprint);
}
