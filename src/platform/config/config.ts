/** The one reader of the environment. Every key is here; all problems are reported together at start. */
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { z } from 'zod';
import { OidcIssuers } from './oidc-issuers';
import { isSafeUrl } from './safe-url';

export const ROLES = ['api', 'providers', 'worker', 'kube-gateway', 'talos-proxy'] as const;
export type Role = (typeof ROLES)[number];

const port = z.coerce.number().int().min(0).max(65535);
const networks = z
  .string()
  .default('')
  .transform((v) => v.split(',').filter((network) => network !== ''))
  .refine((v) => v.every(isNetwork), 'must be networks such as 10.9.0.0/16, with commas in between');
/** Empty is as good as absent. */
const text = z
  .string()
  .optional()
  .transform((v) => (v === '' ? undefined : v));
const flag = z.enum(['true', 'false']).transform((v) => v === 'true');

const portRange = z
  .string()
  .transform((text) => {
    const [, first, last] = /^\s*(\d+)\s*-\s*(\d+)\s*$/.exec(text) ?? [];
    return { first: Number(first), last: Number(last) };
  })
  .refine(
    ({ first, last }) => first >= 1 && first <= last && last <= 65_535,
    'must be a port range, such as 20000-21999',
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
    .describe('Comma-separated roles that this process runs.'),
  LISTEN_HOST: z.string().default('127.0.0.1').describe('Address that the listeners bind to.'),
  HTTP_PORT: port.default(8080).describe('Port for the API, console, health checks and metrics.'),
  PROVIDER_PORT: port.default(8081).describe('gRPC port for provider agents.'),
  KUBE_GATEWAY_PORT: port.default(8443).describe('Shared Kubernetes gateway port, routed by SNI.'),
  KUBE_GATEWAY_CLUSTER_PORTS: portRange
    .prefault('20000-21999')
    .describe('One gateway port per cluster, for KubePrism. Forward them with the same port numbers.'),
  TALOS_PROXY_PORT: port.default(50000).describe('Port of the Talos API proxy.'),
  PUBLIC_URL: z.url().default('http://127.0.0.1:8080').describe('External URL of the API and console.'),
  SIGN_IN_LINKS: flag
    .default(false)
    .describe(
      'Lets token holders create links that sign in anyone who follows them. Unsafe with untrusted tenants.',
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
  CLUSTER_DOMAIN: z
    .string()
    .default('clusters.quorate.internal')
    .describe('Parent domain for the endpoints of new clusters.'),
  DATABASE_URL: z.string().describe('PostgreSQL URL for `quorate_app`, which sees one tenant at a time.'),
  DATABASE_SYSTEM_URL: z
    .string()
    .describe('PostgreSQL URL for `quorate_system`, which works across tenants.'),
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
    .describe('`redis://` or `rediss://` URL. If unset, queues use the PostgreSQL schema `bullmq`.'),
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
    .describe('Concurrent reconciles per worker process, 1 to 200.'),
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
  BACKUP_DIR: text.describe(
    'Backup directory shared by all `worker` and `api` processes. Keep it off the disks that hold machines. Without it or a bucket, there are no backups.',
  ),
  BACKUP_BUCKET: text.describe(
    'Existing S3 bucket, used instead of `BACKUP_DIR`. Have it abort incomplete uploads after a day.',
  ),
  BACKUP_BUCKET_ENDPOINT: z
    .url()
    .default('https://s3.amazonaws.com')
    .describe('URL of the S3-compatible service.'),
  BACKUP_BUCKET_REGION: z.string().default('us-east-1').describe('Region of the bucket.'),
  BACKUP_BUCKET_ACCESS_KEY_ID: z.string().default('').describe('S3 access key ID.'),
  BACKUP_BUCKET_SECRET_ACCESS_KEY: z.string().default('').describe('S3 secret access key.'),
  BACKUP_DRILLS: flag
    .default(true)
    .describe(
      'Enables weekly [restore drills](../how-to/backups.md), which need temporary space for the largest etcd database.',
    ),
  MANAGED_CONTROL_PLANES: flag.default(true).describe('Enables managed control planes.'),
  CONTROL_PLANE_NODES: z
    .enum(['registered', 'hidden'])
    .default('registered')
    .describe(
      'With `hidden`, new managed control planes [do not register as Nodes](../how-to/strangers.md).',
    ),
  TENANT_PROVIDERS: flag
    .default(false)
    .describe('Lets tenants register providers. The server connects to the addresses they report.'),
  TENANT_MACHINE_NETWORKS: networks.describe(
    'Comma-separated CIDRs allowed for tenant machines. If empty, any public address.',
  ),
  TENANT_BUCKET_NETWORKS: networks.describe(
    'Comma-separated CIDRs allowed for tenant buckets. If empty, any public address.',
  ),
  DISCOVERY_URL: z
    .url()
    .default('https://discovery.talos.dev/')
    .describe('Talos discovery service: `https://host[:port]/`, or `http://` for plaintext.'),
  REQUESTS_PER_SECOND: z.coerce
    .number()
    .min(0)
    .max(1_000_000)
    .default(100)
    .describe(
      'Read limit per tenant and API process, with a 10-second burst. Writes get a fifth of it. 0 disables the limit.',
    ),
  TRUSTED_PROXIES: networks.describe('Comma-separated CIDRs whose `X-Forwarded-For` is trusted.'),
  ALLOW_PRERELEASES: flag
    .default(false)
    .describe('Allows prereleases, unless a version policy says otherwise.'),
  IMAGE_FACTORY_URL: z
    .string()
    .optional()
    .transform((v) => (v === '' ? undefined : v))
    .refine(
      (v) => v === undefined || isSafeUrl(v),
      'must be https://, or http:// to this machine, and hold no password',
    )
    .describe(
      'Image Factory, such as `https://factory.talos.dev`; HTTP only on loopback. If empty, only plain public images and built-in releases are available.',
    ),
  OIDC_ISSUERS: OidcIssuers.describe(
    'JSON list of [identity providers](../how-to/login.md). If empty, only tokens work.',
  ),
  METRICS_TOKEN: text.describe(
    'Bearer token for `/metrics`. If empty, `api` processes serve no metrics and others need no token.',
  ),
  LOG_LEVEL: z
    .enum(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'])
    .default('info')
    .describe('`fatal`, `error`, `warn`, `info`, `debug`, `trace` or `silent`.'),
});

/** What may stand in the environment; `.env.example` shows each of them. */
export const CONFIG_KEYS: readonly string[] = Object.keys(ConfigSchema.shape);

export type ConfigValues = z.output<typeof ConfigSchema>;

export type SettingSource = 'environment' | 'file' | 'default';

/** Injectable, frozen configuration. */
export class Config {
  constructor(
    readonly values: ConfigValues,
    readonly sources: Readonly<Record<keyof ConfigValues, SettingSource>>,
  ) {}

  has(role: Role): boolean {
    return this.values.ROLES.includes(role);
  }
}

export class ConfigError extends Error {}

/** `NAME_FILE` names a file that holds the value of NAME: for mounted secrets. */
export function withFiles(env: NodeJS.ProcessEnv): Record<string, string | undefined> {
  const out: Record<string, string | undefined> = {};
  for (const key of CONFIG_KEYS) {
    const file = env[`${key}_FILE`];
    out[key] = env[key] ?? (file === undefined ? undefined : readFileSync(file, 'utf8').trim());
  }
  return out;
}

const sourceOf = (env: NodeJS.ProcessEnv, key: string): SettingSource =>
  env[key] !== undefined ? 'environment' : env[`${key}_FILE`] !== undefined ? 'file' : 'default';

export function loadConfig(env: NodeJS.ProcessEnv): Config {
  const parsed = ConfigSchema.safeParse(withFiles(env));
  if (parsed.success) {
    const sources = Object.fromEntries(CONFIG_KEYS.map((key) => [key, sourceOf(env, key)]));
    return new Config(Object.freeze(parsed.data), sources as Config['sources']);
  }
  const lines = parsed.error.issues.map((i) => `${i.path.join('.')}: ${i.message}`);
  throw new ConfigError(`configuration is not usable:\n  ${lines.join('\n  ')}`);
}
