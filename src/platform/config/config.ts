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

const Schema = z.object({
  ROLES: z
    .string()
    .default(ROLES.join(','))
    .transform((v) => v.split(',').map((r) => r.trim()))
    .pipe(z.array(z.enum(ROLES)).min(1)),
  LISTEN_HOST: z.string().default('127.0.0.1'),
  HTTP_PORT: port.default(8080),
  PROVIDER_PORT: port.default(8081),
  KUBE_GATEWAY_PORT: port.default(8443),
  /** Each cluster gets one of these, for KubePrism. Machines must reach the gateway on the same port numbers. */
  KUBE_GATEWAY_CLUSTER_PORTS: portRange.prefault('20000-21999'),
  /** Talos's own: an endpoint without a port means it. */
  TALOS_PROXY_PORT: port.default(50000),
  /** URL under which people reach the API. */
  PUBLIC_URL: z.url().default('http://127.0.0.1:8080'),
  /**
   * Whoever has a token may make a link that signs a browser in with it. Leave it off where strangers share the
   * installation: a link also signs in whoever is tricked into following it.
   */
  SIGN_IN_LINKS: flag.default(false),
  /** host:port under which kubectl and kubelets reach the gateway. */
  KUBE_GATEWAY_ADDRESS: z.string().default('127.0.0.1:8443'),
  /** host:port under which talosctl reaches the Talos API proxy; its certificate carries the host. */
  TALOS_PROXY_ADDRESS: z.string().default('127.0.0.1:50000'),
  /** Names that the certificate of the providers' door carries. */
  PROVIDER_NAMES: z
    .string()
    .default('localhost,127.0.0.1')
    .transform((v) => v.split(',')),
  /** Each cluster's endpoint is a name under this domain; the gateway routes by it (SNI). */
  CLUSTER_DOMAIN: z.string().default('clusters.quorate.internal'),
  /** Login in role quorate_app: row-level security applies. */
  DATABASE_URL: z.string(),
  /** Login in role quorate_system: the cross-tenant paths. */
  DATABASE_SYSTEM_URL: z.string(),
  DATABASE_POOL: z.coerce.number().int().min(1).max(100).default(8),
  /** redis:// or rediss://; without it the queues live in PostgreSQL (schema bullmq). */
  QUEUE_URL: z.string().optional(),
  /**
   * A name that one worker process has at a time, given by a supervisor that starts the next only after the end of the
   * last: it frees what its predecessor held. Without it that is free when its leases run out.
   */
  WORKER_NAME: z
    .string()
    .max(100)
    .optional()
    .transform((v) => (v === '' ? undefined : v)),
  WORKER_CONCURRENCY: z.coerce.number().int().min(1).max(200).default(16),
  /** Service-account keys kept ready; one costs seconds of CPU. */
  KEY_POOL_SIZE: z.coerce.number().int().min(1).max(1000).default(4),
  /** 32 bytes, base64: wraps the data keys of secrets. */
  SECRETS_KEY: z.string().refine(isKey, KEY_HINT),
  /** Opens what it encrypted, and encrypts nothing: for the time of a rotation. */
  SECRETS_KEY_SECOND: text.refine((v) => v === undefined || isKey(v), KEY_HINT),
  /** Where etcd backups are kept, the same directory for all workers; without it and without a bucket there are none. */
  BACKUP_DIR: text,
  /** Any server that speaks S3, in place of the directory. The bucket has to be there. */
  BACKUP_BUCKET: text,
  BACKUP_BUCKET_ENDPOINT: z.url().default('https://s3.amazonaws.com'),
  BACKUP_BUCKET_REGION: z.string().default('us-east-1'),
  BACKUP_BUCKET_ACCESS_KEY_ID: z.string().default(''),
  BACKUP_BUCKET_SECRET_ACCESS_KEY: z.string().default(''),
  /** Starts an etcd from a backup of each cluster once a week, where etcd and etcdutl are on the PATH. */
  BACKUP_DRILLS: flag.default(true),
  /** Turns managed control planes on for the installation. */
  MANAGED_CONTROL_PLANES: flag.default(true),
  /**
   * hidden: the machines of managed control planes made from now on are no nodes of Kubernetes, so that no tenant can run a
   * pod on them. docs/how-to/strangers.md says what that costs.
   */
  CONTROL_PLANE_NODES: z.enum(['registered', 'hidden']).default('registered'),
  /**
   * Lets tenants bring infrastructure providers of their own. Their agents name the addresses that this server then
   * dials: TENANT_MACHINE_NETWORKS says which ones it does.
   */
  TENANT_PROVIDERS: flag.default(false),
  /** Where machines of tenants may be: 10.9.0.0/16,fd00:9::/32. Empty: at any public address. */
  TENANT_MACHINE_NETWORKS: networks,
  /** The same for buckets that tenants have for their backups. */
  TENANT_BUCKET_NETWORKS: networks,
  /** Discovery service of the machines, https://host[:port]/ or http:// in plaintext. */
  DISCOVERY_URL: z.url().default('https://discovery.talos.dev/'),
  /**
   * Reads that a tenant may send to one process of the role api; changes are a fifth of it. Both may come ten seconds' worth
   * at once. 0: as many as they like.
   */
  REQUESTS_PER_SECOND: z.coerce.number().min(0).max(1_000_000).default(100),
  /** What forwards requests to the API. Only these are believed in whose name they come (X-Forwarded-For). */
  TRUSTED_PROXIES: networks,
  ALLOW_PRERELEASES: flag.default(false),
  /**
   * Makes the images of machines, and lists the releases of Talos. Without it: plain images of the public one, and the
   * shipped releases.
   */
  IMAGE_FACTORY_URL: z
    .string()
    .optional()
    .transform((v) => (v === '' ? undefined : v))
    .refine(
      (v) => v === undefined || isSafeUrl(v),
      'must be https://, or http:// to this machine, and hold no password',
    ),
  /** Identity providers by which people log in. */
  OIDC_ISSUERS: OidcIssuers,
  /** What /metrics asks for, as a bearer token. Without it a process that serves the API has none to show, others show theirs. */
  METRICS_TOKEN: text,
  LOG_LEVEL: z.enum(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']).default('info'),
});

/** What may stand in the environment; `.env.example` shows each of them. */
export const CONFIG_KEYS: readonly string[] = Object.keys(Schema.shape);

export type ConfigValues = z.output<typeof Schema>;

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
  const parsed = Schema.safeParse(withFiles(env));
  if (parsed.success) {
    const sources = Object.fromEntries(CONFIG_KEYS.map((key) => [key, sourceOf(env, key)]));
    return new Config(Object.freeze(parsed.data), sources as Config['sources']);
  }
  const lines = parsed.error.issues.map((i) => `${i.path.join('.')}: ${i.message}`);
  throw new ConfigError(`configuration is not usable:\n  ${lines.join('\n  ')}`);
}
