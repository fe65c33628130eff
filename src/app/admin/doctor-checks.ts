/** The checks of `quorate-admin doctor`. A ConfigError names its own fix; any other failure gets the check's `fix`. */
import { lookup } from 'node:dns/promises';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import { detectDrill } from '../../database/prisma/detect-drill';
import { readOperatorPatch } from '../../domain/platform-config/operator-patch';
import { warnOfPinnedImages } from '../../domain/platform-config/platform-images';
import { redisOptions } from '../../infrastructure/bullmq/redis-url';
import {
  checkPooling,
  checkSchema,
  checkWritable,
  withClient,
} from '../../infrastructure/prisma/database-checks';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { DRILL_NOTICE } from '../../domain/backups/recovery-drill';
import { InstallationRepository } from '../../modules/tenancy/installation.repository';
import { findBlockedUrls } from '../../platform/config/blocked-urls';
import {
  ConfigError,
  DEFAULT_CLUSTER_DOMAIN,
  loadConfig,
  type ConfigValues,
} from '../../platform/config/config';
import { unusableAddresses } from '../../platform/config/public-addresses';
import { isLoopback } from '../../platform/config/safe-url';
import { drillMode } from '../../platform/drill-mode';
import { warnOfNode } from '../../platform/node-fixes';
import { newId } from '../../platform/ids';
import { splitEndpoint } from '../../platform/network/machine-dialer';
import { storeOf } from '../backup-parts';
import { checkUpgrade } from './check-upgrade';
import { checkConnectionBudget } from '../../infrastructure/prisma/connection-budget';
import { activeExampleTokens, examplePasswords, exampleSettings } from '../example-credentials';
import { secretKeys } from '../secret-keys';
import { checkAuthorities } from './check-authorities';
import { issuerChecks } from './check-issuers';
import { discoveryRecordChecks } from './check-discovery-record';
import { checkDisk, checkLogin, checkQueueSchema } from '../../infrastructure/prisma/doctor/check-database';
import { hasSecretsOfOtherKeys } from '../../infrastructure/prisma/doctor/find-secrets';
import { checkJobs } from '../../infrastructure/prisma/doctor/check-jobs';
import { checkJournal } from './check-journal';
import { findBacklog } from '../../infrastructure/prisma/doctor/check-backlog';
import { checkProbes } from '../../infrastructure/prisma/doctor/check-probes';
import { openPlatform } from './open-platform';
import {
  checkIsolation,
  checkProviders,
  findAgentProblems,
} from '../../infrastructure/prisma/doctor/check-provider-agents';
import { findExposedClusters } from '../../infrastructure/prisma/doctor/check-exposed-clusters';
import { findStaleCatalogues } from '../../infrastructure/prisma/doctor/check-releases';
import { findMisspelledSettings } from './check-setting-names';
import { findSilentAuditLogs } from '../../infrastructure/prisma/doctor/check-silent-audit-logs';

export interface Check {
  readonly name: string;
  /** The check is skipped unless the check with this name has passed. */
  readonly needs?: string;
  readonly fix: string;
  readonly run: () => Promise<unknown>;
  /** The check only advises: text that it returns is printed as a warning. */
  readonly warns?: true;
  /** The check is about something that a recovery drill does not use. */
  readonly notInDrill?: true;
}

const CONNECTION_FIX = 'Check the host, password and sslmode in the URL.';

type Resolve = (host: string) => Promise<unknown>;

export const doctorChecks = (
  env: NodeJS.ProcessEnv,
  resolve: Resolve = lookup,
  nodeVersion = process.versions.node,
): Check[] => [
  { name: 'Node', fix: 'Install a current release.', warns: true, run: async () => warnOfNode(nodeVersion) },
  {
    name: 'settings',
    fix: 'Check the environment.',
    warns: true,
    run: async () => findMisspelledSettings(env),
  },
  ...checksOf(env, loadConfig(env).values, resolve),
];

const checksOf = (env: NodeJS.ProcessEnv, values: ConfigValues, resolve: Resolve): Check[] => [
  { name: 'DATABASE_URL', fix: CONNECTION_FIX, run: () => checkLogin(values.DATABASE_URL, false) },
  {
    name: 'DATABASE_SYSTEM_URL',
    fix: CONNECTION_FIX,
    run: () => checkLogin(values.DATABASE_SYSTEM_URL, true),
  },
  {
    name: 'mode',
    needs: 'DATABASE_SYSTEM_URL',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => checkMode(values),
  },
  {
    name: 'pooling',
    needs: 'DATABASE_URL',
    fix: 'Check all database URLs, including the direct ones.',
    run: () => checkPooling(values),
  },
  {
    name: 'connections',
    needs: 'DATABASE_SYSTEM_URL',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => checkConnectionBudget(values),
  },
  {
    name: 'upgrade',
    needs: 'DATABASE_SYSTEM_URL',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => checkUpgrade(values),
  },
  { name: 'schema', needs: 'DATABASE_SYSTEM_URL', fix: CONNECTION_FIX, run: () => checkSchema(values) },
  { name: 'disk', needs: 'schema', fix: CONNECTION_FIX, run: () => checkDisk(values) },
  { name: 'writes', needs: 'schema', fix: CONNECTION_FIX, run: () => checkWritable(values) },
  {
    name: 'journal',
    needs: 'schema',
    fix: CONNECTION_FIX,
    notInDrill: true,
    run: () => checkJournal(values),
  },
  { name: 'secrets', needs: 'schema', fix: CONNECTION_FIX, run: () => checkSecrets(values) },
  {
    name: 'CAs',
    needs: 'secrets',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => {
      const open = openPlatform(env);
      return checkAuthorities(open, values.TLS_ROOT_CERT).finally(() => open.close());
    },
  },
  {
    name: 'nodes',
    needs: 'schema',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => findExposedClusters(values),
  },
  {
    name: 'audit logs',
    needs: 'schema',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => findSilentAuditLogs(values),
  },
  {
    name: 'releases',
    needs: 'schema',
    fix: CONNECTION_FIX,
    warns: true,
    run: () => findStaleCatalogues(values),
  },
  { name: 'agents', needs: 'schema', fix: CONNECTION_FIX, warns: true, run: () => findAgentProblems(values) },
  {
    name: 'providers',
    needs: 'schema',
    fix: CONNECTION_FIX,
    notInDrill: true,
    run: () => checkProviders(values),
  },
  {
    name: 'isolation',
    needs: 'schema',
    fix: CONNECTION_FIX,
    notInDrill: true,
    run: () => checkIsolation(values),
  },
  { ...queueCheck(values), notInDrill: true },
  { name: 'jobs', needs: 'queue', fix: CONNECTION_FIX, notInDrill: true, run: () => checkJobs(values) },
  { name: 'probes', needs: 'schema', fix: CONNECTION_FIX, notInDrill: true, run: () => checkProbes(values) },
  {
    name: 'backlog',
    needs: 'schema',
    fix: CONNECTION_FIX,
    warns: true,
    notInDrill: true,
    run: () => findBacklog(values),
  },
  {
    name: 'backups',
    // The check writes to the store, unless the installation is a recovery drill.
    needs: 'mode',
    fix: 'Check BACKUP_DIR, or the BACKUP_BUCKET settings. Quorate must write, list, read and delete there. A private CA belongs in NODE_EXTRA_CA_CERTS, and a proxy in OUTBOUND_PROXY.',
    warns: true,
    run: () => checkStore(values),
  },
  ...issuerChecks(values),
  { name: 'addresses', fix: 'Check the environment.', run: async () => checkAddresses(values) },
  {
    name: 'ports',
    fix: 'Check the environment.',
    warns: true,
    run: async () => findBlockedUrls(values).join('; ') || undefined,
  },
  {
    name: 'images',
    fix: 'Check MANAGED_CONFIG_PATCH.',
    warns: true,
    run: async () => checkImages(values),
  },
  ...namesOf(values).map(([setting, host]) => ({
    name: `DNS ${host}`,
    fix: `Create a DNS record for ${host}, or correct ${setting}.`,
    run: () => resolve(host.replace('*', 'doctor').replace(/^\[|\]$/g, '')),
  })),
  ...discoveryRecordChecks(values, resolve),
];

async function checkMode({ DATABASE_SYSTEM_URL }: ConfigValues): Promise<string | undefined> {
  await withClient(DATABASE_SYSTEM_URL, detectDrill);
  return drillMode.isOn ? DRILL_NOTICE : undefined;
}

async function checkSecrets(values: ConfigValues): Promise<void> {
  const { SECRETS_KEY, SECRETS_KEY_SECOND } = values;
  const { current, second = current } = secretKeys(values);
  const prisma = new SystemPrisma({ url: values.DATABASE_SYSTEM_URL, poolSize: 1 });
  const installation = new InstallationRepository(prisma);
  try {
    if (!(await installation.isSeeded())) {
      throw new ConfigError('The database is not seeded. Run "node dist/app/seed.js".');
    }
    if (await hasSecretsOfOtherKeys(prisma, [current.id, second.id])) {
      throw new ConfigError(
        'Stored secrets were encrypted with another key. Set it as SECRETS_KEY or SECRETS_KEY_SECOND.',
      );
    }
    const examples = [
      ...exampleSettings({ SECRETS_KEY, SECRETS_KEY_SECOND }),
      ...(await activeExampleTokens(installation)),
      ...examplePasswords(values),
    ];
    if (examples.length > 0) {
      throw new ConfigError(
        `Public example values are in use: ${examples.join(', ')}. See QuorateExampleCredentials in docs/how-to/alerts.md.`,
      );
    }
  } finally {
    await prisma.$disconnect();
  }
}

function queueCheck({ QUEUE_URL, DATABASE_SYSTEM_URL }: ConfigValues): Check {
  return QUEUE_URL !== undefined
    ? {
        name: 'queue',
        fix: 'Check the host, password and TLS parameters in QUEUE_URL.',
        run: () => checkRedis(QUEUE_URL),
      }
    : {
        name: 'queue',
        needs: 'schema',
        fix: 'Run "GRANT ALL ON SCHEMA bullmq TO quorate_system" as the schema owner.',
        run: () => checkQueueSchema(DATABASE_SYSTEM_URL),
      };
}

async function checkRedis(url: string): Promise<void> {
  const redis = new Redis({ ...redisOptions(url), commandTimeout: 10_000 });
  try {
    const info = await new Promise<string>(
      (resolve, reject) => void redis.on('error', reject).info().then(resolve, reject),
    );
    if (/^maxmemory_policy:(?!noeviction)/m.test(info)) {
      throw new ConfigError('Redis may evict jobs. Set "maxmemory-policy noeviction".');
    }
    if (/^(role:slave|cluster_enabled:1)/m.test(info)) {
      throw new ConfigError(
        'This Redis is a replica or a cluster. Set QUEUE_URL to a primary or to Sentinel.',
      );
    }
  } finally {
    redis.disconnect();
  }
}

async function checkStore(values: ConfigValues): Promise<string | undefined> {
  const store = storeOf(values);
  if (store === undefined) {
    const risk = "Nothing is backed up, so losing the database would lose every cluster's CAs.";
    if (values.BACKUPS === 'off') {
      return `${risk} Set BACKUP_BUCKET or BACKUP_DIR.`;
    }
    throw new ConfigError(
      `${risk} New managed clusters are refused until you set BACKUP_BUCKET, BACKUP_DIR or BACKUPS=off.`,
    );
  }
  if (drillMode.isOn) {
    await store.list('platform');
    return undefined;
  }
  const id = newId();
  const name = `doctor/${id}`;
  await store.put(name, Readable.from([Buffer.from(id)]));
  try {
    if (!(await store.list('doctor')).includes(id) || (await text(store.get(name))) !== id) {
      throw new Error('the store did not return what was written');
    }
  } finally {
    await store.delete(name);
  }
  return undefined;
}

const checkImages = ({ MANAGED_CONFIG_PATCH: patch }: ConfigValues): string | undefined =>
  patch && warnOfPinnedImages(readOperatorPatch(patch).images);

function checkAddresses(values: ConfigValues): void {
  const settings = unusableAddresses(values);
  if (settings.length > 0) {
    throw new ConfigError(
      `Users or machines on other hosts would be given a loopback address. Set ${settings.join(', ')} to an address that they reach.`,
    );
  }
}

function namesOf(values: ConfigValues): [setting: string, host: string][] {
  const hostOf = (url: string | undefined): string[] => (url === undefined ? [] : [new URL(url).hostname]);
  const gateway = splitEndpoint(values.KUBE_GATEWAY_ADDRESS).host;
  // Kubeconfigs name the gateway, and linked machines use the tunnel. A local installation resolves this domain for its VMs.
  const needsNoRecord =
    (isLoopback(gateway) || values.LINK_URL !== undefined) &&
    values.CLUSTER_DOMAIN === DEFAULT_CLUSTER_DOMAIN;
  const all = Object.entries({
    PUBLIC_URL: hostOf(values.PUBLIC_URL),
    KUBE_GATEWAY_ADDRESS: [gateway],
    TALOS_PROXY_ADDRESS: [splitEndpoint(values.TALOS_PROXY_ADDRESS).host],
    PROVIDER_NAMES: values.PROVIDER_NAMES,
    CLUSTER_DOMAIN: needsNoRecord ? [] : [`*.${values.CLUSTER_DOMAIN}`],
    LINK_URL: hostOf(values.LINK_URL),
    EMBEDDED_DISCOVERY_URL: hostOf(values.EMBEDDED_DISCOVERY_URL),
  }).flatMap(([setting, hosts]) => hosts.map((host): [string, string] => [setting, host]));
  return all.filter(([, host], at) => all.findIndex(([, other]) => other === host) === at);
}
