/** Adds one cluster's context to the user's kubeconfig. Only Quorate's own fields change, in the files that hold them. */
import { existsSync } from 'node:fs';
import { userOfEntry } from '../../../domain/shared/kubeconfig-user';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';
import {
  kubeconfigPaths,
  makeFolderOf,
  withLocks,
  realPath,
  readKubeconfig,
  writeKubeconfig,
} from './kubeconfig-files';
import { dataOf, spliceYaml, firstDocument } from '../../config/splice-yaml';

const LISTS = { cluster: 'clusters', user: 'users', context: 'contexts' } as const;
type Kind = keyof typeof LISTS;
type Fields = Readonly<Record<string, unknown>>;
type Entry = { readonly name?: unknown } & Partial<Record<Kind, Fields | null>>;
type Kubeconfig = { readonly kind?: unknown } & Partial<
  Record<(typeof LISTS)[Kind], readonly (Entry | null)[] | null>
>;

interface Exec {
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string }[] | null;
}

export interface MergeTarget {
  readonly file: string | undefined;
  readonly name: string;
  /** The API that issues the certificates. A context of the same name from another is never replaced. */
  readonly endpoint: string;
}

const refusal = (file: string, why: string): CliError =>
  new CliError(`refusing to change ${file}`, {
    exitCode: EXIT.conflict,
    why: [why],
    next: 'fix that, or choose another file with --file',
  });

export async function mergeKubeconfig(
  terminal: Terminal,
  issued: string,
  target: MergeTarget,
): Promise<void> {
  const paths = kubeconfigPaths(terminal, target.file);
  // As in kubectl, the first file that exists gets new entries and the current context.
  const primary = paths.find((file) => existsSync(file)) ?? paths.at(-1);
  if (primary === undefined) {
    throw refusal(target.file ?? 'KUBECONFIG', 'it is not a regular file');
  }
  try {
    makeFolderOf(primary);
    const done = await withLocks(terminal, paths, () =>
      merge(new Kubeconfigs(paths), realPath(primary), dataOf(issued) as Kubeconfig, target),
    );
    terminal.err(`${done}, and made it the current one\n`);
  } catch (error) {
    throw error instanceof CliError
      ? error
      : new CliError(`${primary} cannot be written`, { why: [(error as Error).message] });
  }
}

/** Returns what it did, as the start of a sentence. */
function merge(
  files: Kubeconfigs,
  primary: string,
  issued: Kubeconfig,
  { name, endpoint }: MergeTarget,
): string {
  const cluster = issued.clusters?.[0]?.cluster ?? {};
  const exec = issued.users?.[0]?.user?.['exec'] as Exec;
  const old = {
    cluster: files.find('cluster', name),
    user: files.find('user', name),
    context: files.find('context', name),
  };
  const oldExec = old.user?.fields['exec'] as Exec | null | undefined;
  const taken = old.context ?? old.user ?? old.cluster;
  const isOurs =
    old.user === undefined
      ? old.cluster?.fields['server'] === cluster['server']
      : oldExec?.args?.includes(endpoint) === true;
  if (taken !== undefined && !isOurs) {
    throw refusal(taken.file, `it has an entry named ${name} that does not come from ${endpoint}`);
  }
  const home = taken?.file ?? primary;
  const put = (kind: Kind, fields: Fields, below: readonly string[] = []): void => {
    const found = old[kind];
    if (found === undefined) {
      files.append(home, kind, {
        name,
        [kind]: below.reduceRight((inner, key) => ({ [key]: inner }), fields),
      });
    } else {
      Object.entries(fields).forEach(([key, value]) =>
        files.set(found.file, [LISTS[kind], found.index, kind, ...below, key], value),
      );
    }
  };
  put('cluster', clusterFields(cluster, old.cluster?.fields ?? {}));
  const env = [
    ...new Map([...(oldExec?.env ?? []), ...(exec.env ?? [])].map((one) => [one.name, one])).values(),
  ];
  put('user', { ...exec, env }, ['exec']);
  put('context', { cluster: name, user: name, ...(old.context === undefined && { namespace: 'default' }) });
  files.set(primary, ['current-context'], name);
  files.save();
  const before = userOf(oldExec);
  const now = userOf(exec);
  if (before !== undefined && before !== now) {
    return `Replaced the context ${name} of ${before} in ${home} with one for ${now ?? ''}`;
  }
  return taken === undefined
    ? `Added the context ${name} to ${home}`
    : `Updated the context ${name} in ${home}`;
}

/** kubectl refuses embedded CA data beside a CA file or `insecure-skip-tls-verify`, so the user's own choice stays. */
function clusterFields(issued: Fields, old: Fields): Fields {
  const hasCaFile = Boolean(old['certificate-authority']);
  // Another server name has another CA.
  if (hasCaFile && old['tls-server-name'] !== issued['tls-server-name']) {
    return { ...issued, 'certificate-authority': '' };
  }
  const hasOwnTrust = hasCaFile || Boolean(old['insecure-skip-tls-verify']);
  return Object.fromEntries(
    Object.entries(issued).filter(([key]) => !hasOwnTrust || key !== 'certificate-authority-data'),
  );
}

function userOf(exec: Exec | null | undefined): string | undefined {
  const entry = exec?.args?.find((_, at, args) => args[at - 1] === '--user');
  return entry === undefined ? undefined : userOfEntry(entry);
}

/** The texts of the user's files. Nothing is written until every edit has succeeded. */
class Kubeconfigs {
  private readonly texts: Map<string, string>;
  private readonly changed = new Set<string>();

  constructor(paths: readonly string[]) {
    this.texts = new Map(paths.map(realPath).map((file) => [file, readKubeconfig(file)]));
  }

  /** Finds the entry that kubectl uses: that of the first file with this name. */
  find(kind: Kind, name: string): { file: string; index: number; fields: Fields } | undefined {
    return [...this.texts.keys()].flatMap((file) =>
      (this.read(file)?.[LISTS[kind]] ?? []).flatMap((entry, index) =>
        entry?.name === name ? [{ file, index, fields: entry[kind] ?? {} }] : [],
      ),
    )[0];
  }

  append(file: string, kind: Kind, entry: Entry): void {
    if (this.read(file) === null) {
      this.set(file, [], { apiVersion: 'v1', kind: 'Config' });
    }
    this.set(file, [LISTS[kind], this.read(file)?.[LISTS[kind]]?.length ?? 0], entry);
  }

  set(file: string, path: readonly (string | number)[], value: unknown): void {
    const before = this.texts.get(file) ?? '';
    const text = spliceYaml(before, path, value);
    if (text === undefined) {
      throw refusal(
        file,
        `setting ${path.join('.')} would change other entries too, such as through a YAML anchor`,
      );
    }
    if (text !== before) {
      this.texts.set(file, text);
      this.changed.add(file);
    }
  }

  save(): void {
    this.changed.forEach((file) => writeKubeconfig(file, this.texts.get(file) ?? ''));
  }

  private read(file: string): Kubeconfig | null {
    const text = this.texts.get(file) ?? '';
    const data = dataOf(text) as Kubeconfig | null | undefined;
    if (data === undefined) {
      const line = firstDocument(text)?.errors[0]?.linePos?.[0].line;
      throw refusal(file, `it is not valid YAML${line === undefined ? '' : `, at line ${line}`}`);
    }
    const isConfig =
      typeof data === 'object' &&
      !Array.isArray(data) &&
      ['Config', ''].includes((data?.kind ?? '') as string);
    if (!isConfig || !Object.values(LISTS).every((list) => Array.isArray(data?.[list] ?? []))) {
      throw refusal(file, 'it is not a kubeconfig');
    }
    return data;
  }
}
