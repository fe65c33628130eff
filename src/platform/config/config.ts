/** Reads all settings from the environment, and reports all problems together at startup. */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { z } from 'zod';
import { TRIAL_MS } from '../../domain/machines/component-runs';
import { OUTAGE_LIMIT_MS } from '../../domain/machines/machine-outages';
import { STARTUP_LIMIT_MS } from '../../domain/machines/startup-progress';
import { checkOperatorPatch, operatorPatch } from '../../domain/platform-config/operator-patch';
import { OidcIssuers } from './oidc-issuers';
import { isSafeUrl } from './safe-url';
import { NO_PORTS } from '../../domain/clusters/gateway-ports';
import { ADD_ON_SETTINGS } from './add-on-settings';
import { LINK_SETTINGS } from './link-settings';
import { PROXY_SETTINGS } from './proxy-settings';
import { RELEASE_SETTINGS } from './release-settings';
import { flag, list, port, text } from './setting-types';
import { TLS_SETTINGS } from './tls-settings';
import { BACKUP_SETTINGS } from './backup-settings';
import { DISCOVERY_SETTINGS } from './discovery-settings';

export const DEFAULT_CLUSTER_DOMAIN = 'clusters.quorate.internal';

export const ROLES = [
  'api',
  'providers',
  'worker',
  'kube-gateway',
  'talos-proxy',
  'link',
  'discovery',
] as const;
export type Role = (typeof ROLES)[number];

const networks = list.refine((v) => v.every(isNetwork), 'must be comma-separated CIDRs, such as 10.9.0.0/16');
const tenantNetworks = list.refine(
  (v) => v.every((entry) => entry === 'public' || isNetwork(entry)),
  'must be comma-separated CIDRs, such as 10.9.0.0/16, or the word public',
);

const portRange = z
  .string()
  .transform((text) => {
    const [, first, last] = /^\s*(\d+)\s*-\s*(\d+)\s*$/.exec(text) ?? [];
    return text === 'none' ? NO_PORTS : { first: Number(first), last: Number(last) };
  })
  .refine(
    (range) => range === NO_PORTS || (range.first >= 1 && range.first <= range.last && range.last <= 65_535),
    'must be a port range, such as 20000-21999, or none',
  );

function isNetwork(text: string): boolean {
  const [address = '', bits = ''] = text.split('/');
  return /^\d{1,3}$/.test(bits) && Number(bits) <= ({ 4: 32, 6: 128 }[isIP(address)] ?? -1);
}

const isKey = (base64: string): boolean => Buffer.from(base64, 'base64').length === 32;
const KEY_HINT = 'must be 32 bytes in base64';

/** tools/settings.mjs generates docs/reference/settings.md from the descriptions and defaults. */
export const ConfigSchema = z.object({
  ROLES: z
    .string()
    .default(ROLES.join(','))
    .transform((v) => v.split(',').map((r) => r.trim()))
    .pipe(z.array(z.enum(ROLES)).min(1))
    .describe(
      'Comma-separated roles that this process runs. `link` runs only if `LINK_URL` is set, and `discovery` only if `EMBEDDED_DISCOVERY_URL` is.',
    ),
  LISTEN_HOST: z.string().default('127.0.0.1').describe('Address that the listeners bind to.'),
  HTTP_PORT: port.default(8080).describe('Port for the API, console, health checks and metrics.'),
  PROVIDER_PORT: port.default(8081).describe('gRPC port for provider agents.'),
  KUBE_GATEWAY_PORT: port.default(8443).describe('Shared Kubernetes gateway port, routed by SNI.'),
  KUBE_GATEWAY_CLUSTER_PORTS: portRange
    .prefault('20000-21999')
    .describe(
      'Gateway ports, one for each cluster with direct machines of a tenant. Forward them with the same port numbers. With `none`, tenants can use only linked machines.',
    ),
  KUBE_GATEWAY_TRUSTED_PROXIES: networks.describe(
    'Comma-separated CIDRs of load balancers in front of the gateway. They must send the PROXY protocol, and no other client may.',
  ),
  KUBE_GATEWAY_DRAIN_SECONDS: z.coerce
    .number()
    .int()
    .min(0)
    .max(10)
    .default(10)
    .describe(
      'How long a stopping gateway keeps its open connections; at most 2 in a process with other roles. It accepts no new ones meanwhile, so use 0 with a single replica, as Compose does.',
    ),
  TALOS_PROXY_PORT: port.default(50000).describe('Port of the Talos API proxy.'),
  ...LINK_SETTINGS,
  PUBLIC_URL: z.url().default('http://127.0.0.1:8080').describe('External URL of the API and console.'),
  ...TLS_SETTINGS,
  SIGN_IN_LINKS: flag
    .default(false)
    .describe(
      'Lets token holders create links that sign in anyone who follows them. Unsafe with untrusted tenants.',
    ),
  ...ADD_ON_SETTINGS,
  CLUSTER_EXPORT: flag
    .default(false)
    .describe(
      "Lets tenant admins export a cluster's etcd snapshot with the key of its Secrets. `quorate tenant export-policy` overrides it for one tenant.",
    ),
  KUBE_GATEWAY_ADDRESS: z
    .string()
    .default('127.0.0.1:8443')
    .describe('External `host:port` of the Kubernetes gateway.'),
  TALOS_PROXY_ADDRESS: z
    .string()
    .default('127.0.0.1:50000')
    .describe('External `host:port` of the Talos API proxy. The host goes into its certificate.'),
  PROVIDER_NAMES: z
    .string()
    .default('localhost,127.0.0.1')
    .transform((v) => v.split(','))
    .describe('Comma-separated names that agents connect to, for the server certificate.'),
  PROVIDER_ADDRESS: text
    .refine((v) => v === undefined || /^([\w.-]+|\[[\da-f:]+\]):\d{1,5}$/i.test(v), 'must be host:port')
    .describe(
      'The `host:port` at which the [autoscalers](../how-to/autoscaling.md) on managed control planes reach `PROVIDER_PORT`. By default, the first of `PROVIDER_NAMES` with that port.',
    ),
  CLUSTER_DOMAIN: z
    .string()
    .default(DEFAULT_CLUSTER_DOMAIN)
    .describe('Parent domain for the endpoints of new clusters.'),
  DATABASE_URL: z.string().describe('PostgreSQL URL for `quorate_app`, which sees one tenant at a time.'),
  DATABASE_SYSTEM_URL: z
    .string()
    .describe('PostgreSQL URL for `quorate_system`, which works across tenants.'),
  DATABASE_DIRECT_URL: text.describe(
    '`DATABASE_URL` without the pooler, if that uses [transaction pooling](../how-to/deploy.md#pgbouncer).',
  ),
  DATABASE_SYSTEM_DIRECT_URL: text.describe('`DATABASE_SYSTEM_URL` without the pooler.'),
  DATABASE_POOL: z.coerce
    .number()
    .int()
    .min(1)
    .max(100)
    .default(8)
    .describe('Connections per database pool, 1 to 100.'),
  QUEUE_URL: z
    .string()
    .optional()
    .describe(
      '[Redis or Sentinel URL](../how-to/deploy.md#redis). If unset, queues use the PostgreSQL schema `bullmq`.',
    ),
  WORKER_NAME: z
    .string()
    .max(100)
    .optional()
    .transform((v) => (v === '' ? undefined : v))
    .describe(
      'A name that only one process has at a time, such as a StatefulSet pod name. A restart then frees its leases at once instead of after 30 seconds.',
    ),
  WORKER_CONCURRENCY: z.coerce
    .number()
    .int()
    .min(1)
    .max(200)
    .default(16)
    .describe('Concurrent reconciles per worker process, 1 to 200, for urgent and for bulk work each.'),
  KEY_POOL_SIZE: z.coerce
    .number()
    .int()
    .min(1)
    .max(1000)
    .default(4)
    .describe('Service-account keys to generate in advance, 1 to 1000. Each takes seconds of CPU.'),
  SECRETS_KEY: z
    .string()
    .refine(isKey, KEY_HINT)
    .describe(
      'Encryption key from `openssl rand -base64 32`. Losing it loses all cluster secrets and backups.',
    ),
  SECRETS_KEY_SECOND: text
    .refine((v) => v === undefined || isKey(v), KEY_HINT)
    .describe('Decrypt-only key for a [key rotation](../how-to/rotate-keys.md).'),
  ...BACKUP_SETTINGS,
  MONITORING_INTERVAL_SECONDS: z.coerce
    .number()
    .int()
    .min(5)
    .max(300)
    .refine((seconds) => 3600 % seconds === 0, 'must divide an hour evenly, such as 30, 60 or 120')
    .default(60)
    .describe(
      'How often [control-plane metrics](../how-to/monitoring.md) are collected. Use the same value for all roles.',
    ),
  MACHINE_STARTUP_MINUTES: z.coerce
    .number()
    .int()
    .min(5)
    .max(1440)
    .default(STARTUP_LIMIT_MS / 60_000)
    .describe(
      'How long a new machine may go without progress before it is [replaced](../how-to/remediation.md), 5 to 1440.',
    ),
  KUBECONFIG_MAX_SECONDS: z.coerce
    .number()
    .int()
    .min(60)
    .max(86_400)
    .default(86_400)
    .describe("The longest lifetime of a kubeconfig's certificate. Longer requests are shortened."),
  MACHINE_OUTAGE_SECONDS: z.coerce
    .number()
    .int()
    .min(1)
    .max(900)
    .default(OUTAGE_LIMIT_MS / 1000)
    .describe(
      'How long a machine must fail every probe before its [outage is confirmed](../how-to/remediation.md#evidence), 1 to 900. Go below the default only in tests.',
    ),
  COMPONENT_TRIAL_SECONDS: z.coerce
    .number()
    .int()
    .min(1)
    .max(120)
    .default(TRIAL_MS / 1000)
    .describe(
      'How long a changed control-plane component must run, and hold its lease, before [the change works](../how-to/config-rollouts.md#when-a-change-works), 1 to 120. Go below the default only in tests.',
    ),
  MANAGED_CONTROL_PLANES: flag.default(true).describe('Enables managed control planes.'),
  PROVIDER_ALIASES: z
    .string()
    .default('')
    .transform((v) =>
      v
        .split(',')
        .filter((pair) => pair !== '')
        .map((pair) => pair.trim().split('=')),
    )
    .refine(
      (v) => v.every((pair) => pair.length === 2 && !pair.includes('')),
      'must be comma-separated NAME=ALIAS pairs',
    )
    .describe(
      'More names for `managed.provider`, as comma-separated pairs such as `SideroLabs=default`. The right side is the alias of a hidden provider.',
    ),
  CONTROL_PLANE_NODES: text
    .pipe(z.enum(['registered', 'hidden']).optional())
    .describe(
      '`npm start` sets `registered` for simulated machines, so that `kubectl get nodes` lists new control planes. Otherwise they are [hidden](../how-to/hardening.md#hide-control-plane-nodes), as they always are with the production profile or `LINK_URL`.',
    ),
  MANAGED_CONFIG_PATCH: text
    .transform((v, context) => {
      const patch = v === undefined || v.trim() === '' ? undefined : operatorPatch(v);
      for (const message of patch === undefined ? [] : checkOperatorPatch(patch)) {
        context.addIssue({ code: 'custom', message });
      }
      return patch;
    })
    .describe(
      'A [Talos config patch](../how-to/deploy.md#patch-the-managed-machines) for all managed control-plane machines. A change goes out in stages. Use the same value for all `worker` processes: the one that started last decides.',
    ),
  TENANT_PROVIDERS: flag
    .default(false)
    .describe('Lets tenants register providers. The server connects to the addresses they report.'),
  TENANT_MACHINE_NETWORKS: tenantNetworks.describe(
    'Comma-separated CIDRs allowed for tenant machines. The entry `public`, or an empty list, allows any public address.',
  ),
  PLATFORM_NETWORKS: networks.describe(
    'Comma-separated CIDRs that managed control planes depend on. A worker with an address in them [is refused](../networking.md#kubespan).',
  ),
  TENANT_BUCKET_NETWORKS: tenantNetworks.describe(
    'Comma-separated CIDRs allowed for tenant buckets and webhooks. The entry `public`, or an empty list, allows any public address.',
  ),
  ...DISCOVERY_SETTINGS,
  REQUESTS_PER_SECOND: z.coerce
    .number()
    .min(0)
    .max(1_000_000)
    .default(100)
    .describe(
      'Read limit per tenant, with a 10-second burst. Writes get a fifth of it. Without Redis, each API process counts alone. 0 disables the limit.',
    ),
  TRUSTED_PROXIES: networks.describe('Comma-separated CIDRs whose `X-Forwarded-For` is trusted.'),
  ALLOW_PRERELEASES: flag
    .default(false)
    .describe('Allows prereleases, unless a version policy says otherwise.'),
  IMAGE_FACTORY_URL: text
    .refine(
      (v) => v === undefined || isSafeUrl(v),
      'must be https://, or http:// on loopback, without credentials',
    )
    .describe(
      'Image Factory, such as `https://factory.talos.dev`; HTTP only on loopback. If empty, only plain public images and built-in releases are available.',
    ),
  ...RELEASE_SETTINGS,
  ...PROXY_SETTINGS,
  OIDC_ISSUERS: OidcIssuers.describe(
    'JSON list of [identity providers](../how-to/login.md) and [workload issuers](../how-to/ci.md). If empty, only tokens work.',
  ),
  METRICS_TOKEN: text.describe(
    'Bearer token for `/metrics`. If empty, `api` processes serve no metrics and others need no token.',
  ),
  LOG_LEVEL: z
    .enum(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'])
    .default('info')
    .describe('`fatal`, `error`, `warn`, `info`, `debug`, `trace` or `silent`.'),
});

/** All supported environment variables. `.env.example` shows each. */
export const CONFIG_KEYS: readonly string[] = Object.keys(ConfigSchema.shape);

export type ConfigValues = z.output<typeof ConfigSchema>;

/** The URLs for connections that hold session state: LISTEN, advisory locks and session settings. */
export const sessionUrls = (values: ConfigValues): { readonly app: string; readonly system: string } => ({
  app: values.DATABASE_DIRECT_URL ?? values.DATABASE_URL,
  system: values.DATABASE_SYSTEM_DIRECT_URL ?? values.DATABASE_SYSTEM_URL,
});

export type SettingSource = 'environment' | 'file' | 'default';

export class Config {
  constructor(
    readonly values: ConfigValues,
    readonly sources: Readonly<Record<keyof ConfigValues, SettingSource>>,
    /** The paths of the settings that were read from files. */
    readonly files: Readonly<Partial<Record<keyof ConfigValues, string>>> = {},
  ) {}

  has(role: Role): boolean {
    return (
      this.values.ROLES.includes(role) &&
      (role !== 'link' || this.values.LINK_URL !== undefined) &&
      (role !== 'discovery' || this.values.EMBEDDED_DISCOVERY_URL !== undefined)
    );
  }
}

export class ConfigError extends Error {}

/** `NAME_FILE` names a file that holds the value of NAME: for mounted secrets. */
export function withFiles(env: NodeJS.ProcessEnv): Record<string, string | undefined> {
  const out: Record<string, string | undefined> = {};
  for (const key of CONFIG_KEYS) {
    const file = env[`${key}_FILE`] ?? '';
    const isFile = sourceOf(env, key) === 'file';
    out[key] = isFile ? readFileSync(file, 'utf8').trim() : env[key];
    // An empty value would turn TLS off.
    if (isFile && out[key] === '' && key.includes('_TLS_')) {
      throw new ConfigError(
        `${key}_FILE: ${file} is empty. Write the PEM to it, or unset the variable for plaintext.`,
      );
    }
  }
  return out;
}

/** A file wins over an empty variable, which Compose sets for every setting. */
function sourceOf(env: NodeJS.ProcessEnv, key: string): SettingSource {
  if (!env[key] && env[`${key}_FILE`]) {
    return 'file';
  }
  return env[key] === undefined ? 'default' : 'environment';
}

export function loadConfig(env: NodeJS.ProcessEnv): Config {
  const parsed = ConfigSchema.refine(
    (v) => (v.LINK_TLS_CERT === undefined) === (v.LINK_TLS_KEY === undefined),
    { path: ['LINK_TLS_KEY'], error: 'must be set together with LINK_TLS_CERT' },
  )
    .refine((v) => v.ROLES.join() !== 'link' || v.LINK_URL !== undefined, {
      path: ['LINK_URL'],
      error: 'is required for the link role',
    })
    .refine((v) => (v.DISCOVERY_TLS_CERT === undefined) === (v.DISCOVERY_TLS_KEY === undefined), {
      path: ['DISCOVERY_TLS_KEY'],
      error: 'must be set together with DISCOVERY_TLS_CERT',
    })
    .refine((v) => v.ROLES.join() !== 'discovery' || v.EMBEDDED_DISCOVERY_URL !== undefined, {
      path: ['EMBEDDED_DISCOVERY_URL'],
      error: 'is required for the discovery role',
    })
    .safeParse(withFiles(env));
  if (parsed.success) {
    const sources = Object.fromEntries(CONFIG_KEYS.map((key) => [key, sourceOf(env, key)]));
    const files = CONFIG_KEYS.filter((key) => sources[key] === 'file').map((key) => [
      key,
      env[`${key}_FILE`],
    ]);
    return new Config(
      Object.freeze(parsed.data),
      sources as Config['sources'],
      Object.fromEntries(files) as Config['files'],
    );
  }
  const lines = parsed.error.issues.map((i) => `${i.path.join('.')}: ${i.message}`);
  throw new ConfigError(`invalid configuration:\n  ${lines.join('\n  ')}`);
}
