/** The user's contexts in `$XDG_CONFIG_HOME/quorate/config.yaml`. Owner-only, because it holds tokens. */
import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { CliError } from '../cli-error';
import type { Terminal } from '../terminal/terminal';

export interface Context {
  readonly name: string;
  readonly endpoint: string;
  readonly tenant: string;
  readonly token: string;
  /** The token came from an identity provider's login, which can be repeated. */
  readonly renewable?: true;
  /** The PEM of the server's private root CA. */
  readonly ca?: string;
}

export interface ConfigFile {
  readonly currentContext: string | undefined;
  readonly contexts: readonly Context[];
}

const EMPTY: ConfigFile = { currentContext: undefined, contexts: [] };

export function configPath({ env }: Pick<Terminal, 'env'>): string {
  const xdg = env['XDG_CONFIG_HOME'];
  const base = xdg === undefined || xdg === '' ? path.join(env['HOME'] ?? homedir(), '.config') : xdg;
  return path.join(base, 'quorate', 'config.yaml');
}

export function cachePath({ env }: Pick<Terminal, 'env'>, ...names: readonly string[]): string {
  const xdg = env['XDG_CACHE_HOME'];
  const base = xdg === undefined || xdg === '' ? path.join(env['HOME'] ?? homedir(), '.cache') : xdg;
  return path.join(base, 'quorate', ...names);
}

function contextOf(value: unknown): Context | undefined {
  const { name, endpoint, tenant, token, renewable, ca } = (value ?? {}) as Record<string, unknown>;
  return typeof name === 'string' && typeof endpoint === 'string' && typeof token === 'string'
    ? {
        name,
        endpoint,
        tenant: typeof tenant === 'string' ? tenant : '',
        token,
        ...(renewable === true && { renewable }),
        ...(typeof ca === 'string' && { ca }),
      }
    : undefined;
}

export async function readConfigFile(terminal: Pick<Terminal, 'env'>): Promise<ConfigFile> {
  const file = configPath(terminal);
  if (!existsSync(file)) {
    return EMPTY;
  }
  const { parse } = await import('yaml');
  try {
    const read = (parse(readFileSync(file, 'utf8')) ?? {}) as Record<string, unknown>;
    const listed: unknown[] = Array.isArray(read['contexts']) ? read['contexts'] : [];
    const current = read['currentContext'];
    return {
      currentContext: typeof current === 'string' ? current : undefined,
      contexts: listed.map(contextOf).filter((context) => context !== undefined),
    };
  } catch (error) {
    const why = [error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error)];
    throw new CliError(`${file} cannot be read`, {
      why,
      next: 'fix the file, or remove it and log in again',
    });
  }
}

export async function writeConfigFile(terminal: Pick<Terminal, 'env'>, config: ConfigFile): Promise<string> {
  const { stringify } = await import('yaml');
  const file = configPath(terminal);
  mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  writePrivateFile(file, stringify(config, { compat: 'yaml-1.1' }));
  return file;
}

/** Writes atomically, with owner-only access from the start. */
export function writePrivateFile(file: string, text: string | Buffer): void {
  const unfinished = `${file}.${process.pid}.tmp`;
  writeFileSync(unfinished, text, { mode: 0o600 });
  chmodSync(unfinished, 0o600); // a leftover file of the same name would keep its mode
  renameSync(unfinished, file);
}
