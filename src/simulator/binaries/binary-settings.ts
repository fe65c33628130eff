import os from 'node:os';
import path from 'node:path';
import type { Environment } from '../../platform/supervised-process';

export interface BinarySettings {
  readonly cacheDir: string;
  /** The directories of KUBERNETES_BIN_PATH, then of PATH. */
  readonly searchPath: readonly string[];
  /** An undefined URL disables that download. */
  readonly downloadUrls: Readonly<Record<'kubernetes' | 'etcd', string | undefined>>;
  /** The OS name as Go and the release files spell it. */
  readonly os: string;
  readonly arch: string;
  /** The environment for micromamba or conda. */
  readonly env: Environment;
}

export function readBinarySettings(env: Environment): BinarySettings {
  const userCache = env['XDG_CACHE_HOME'] || path.join(os.homedir(), '.cache');
  return {
    cacheDir: path.resolve(env['QUORATE_CACHE_DIR'] || path.join(userCache, 'quorate')),
    searchPath: [env['KUBERNETES_BIN_PATH'], env['PATH']]
      .flatMap((list) => list?.split(path.delimiter) ?? [])
      .filter((dir) => dir !== '')
      .map((dir) => path.resolve(dir)),
    downloadUrls: {
      kubernetes: readUrl(env, 'KUBERNETES_DOWNLOAD_URL', 'https://dl.k8s.io/release'),
      etcd: readUrl(env, 'ETCD_DOWNLOAD_URL', 'https://github.com/etcd-io/etcd/releases/download'),
    },
    os: process.platform,
    arch: process.arch === 'x64' ? 'amd64' : process.arch,
    env,
  };
}

function readUrl(env: Environment, name: string, official: string): string | undefined {
  const value = env[name] || official;
  if (value === 'off') {
    return undefined;
  }
  if (!/^https?:\/\/[^@]+$/.test(value) || !URL.canParse(value)) {
    throw new Error(`${name} must be an http(s) URL without credentials, or "off"`);
  }
  return value.replace(/\/+$/, '');
}
