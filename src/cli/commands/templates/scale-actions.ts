import { usageError } from '../../cli-error';
import { addPoolCommand, type ChangeFlags, runChange } from './run-change';
import { countFlag, lifetimeFlag, namesFlag, type Session } from '../session';
import { isTable, printList } from '../../output/print-result';
import { poolSizeText } from '../clusters/cluster-texts';
import { classPath, TEMPLATE_PATHS, type NamedInput } from '../../../domain/shared/name-inputs';
import { versionInputs } from './in-flag-terms';
import { parseLabels } from '../../output/labels';

export async function scale(
  session: Session,
  cluster: string,
  counts: readonly string[],
  flags: ChangeFlags & { readonly workers?: string },
): Promise<void> {
  const machines = Object.fromEntries(counts.map(readCount));
  const inputs = Object.entries(machines).map(([pool, count]): NamedInput => [
    classPath(pool, 'size'),
    `${pool}=${count}`,
    count,
  ]);
  if (flags.workers !== undefined) {
    const count = countFlag('--workers', flags.workers);
    const pool = await onlyPool(session, cluster);
    machines[pool] = count;
    inputs.push(...poolInputs(pool, flags));
  } else if (counts.length === 0) {
    throw usageError('no count specified', 'add --workers COUNT, or POOL=COUNT');
  }
  return runChange(session, 'clusters/{cluster}:scale', { cluster, body: { machines } }, flags, inputs);
}

async function onlyPool({ api }: Session, cluster: string): Promise<string> {
  const [pool, ...others] = (await api.get('clusters/{cluster}', { cluster })).pools.map(({ name }) => name);
  if (pool === undefined) {
    throw usageError(`${cluster} has no worker pool`, addPoolCommand(cluster));
  }
  if (others.length > 0) {
    throw usageError(
      `${cluster} has several pools: ${[pool, ...others].join(', ')}`,
      `quorate cluster pool scale ${cluster} POOL COUNT`,
    );
  }
  return pool;
}

export async function scalePool(
  session: Session,
  cluster: string,
  pool: string,
  given: string | undefined,
  flags: ChangeFlags & { readonly remove?: string; readonly workers?: string },
): Promise<void> {
  const count = given ?? flags.workers;
  if (count === undefined || count !== (flags.workers ?? count)) {
    throw usageError('specify one count', `quorate cluster pool scale ${cluster} ${pool} COUNT`);
  }
  const body = {
    machines: { [pool]: countFlag('the count', count) },
    ...(flags.remove !== undefined && { remove: namesFlag(flags.remove) }),
  };
  const input: NamedInput = [classPath(pool, 'size'), given === undefined ? '--workers' : 'the count', count];
  return runChange(session, 'clusters/{cluster}:scale', { cluster, body }, flags, [input]);
}

export async function listPools(session: Session, cluster: string): Promise<void> {
  const [{ pools }, machines] = await Promise.all([
    session.api.get('clusters/{cluster}', { cluster }),
    session.api.list('clusters/{cluster}/machines', { cluster }),
  ]);
  const rows = pools.map((pool) => ({
    ...pool,
    ready: machines.filter(({ set, ready }) => set === pool.name && ready).length,
  }));
  await printList(session, rows, {
    noun: 'pool',
    name: ({ name }) => name,
    none: `No worker pools. Add one: ${addPoolCommand(cluster)}`,
    columns: [
      { title: 'NAME', cell: (pool) => pool.name },
      { title: 'CLASS', cell: (pool) => pool.machineClass },
      { title: 'WORKERS', cell: poolSizeText },
      { title: 'READY', cell: (pool) => pool.ready },
    ],
  });
}

export function resize(session: Session, cluster: string, size: string, flags: ChangeFlags): Promise<void> {
  return runChange(session, 'clusters/{cluster}:scale', { cluster, body: { size } }, flags, [
    [TEMPLATE_PATHS.size, 'the size', size],
  ]);
}

type PoolFlags = ChangeFlags & { readonly workers?: string; readonly min?: string; readonly max?: string };

const poolInputs = (pool: string, flags: PoolFlags & { readonly class?: string }): NamedInput[] => [
  [classPath(pool, 'name'), '--class', flags.class],
  [classPath(pool, 'size'), '--workers', flags.workers],
  [`${classPath(pool, 'autoscale')}.min`, '--min', flags.min],
  [classPath(pool, 'autoscale'), '--max', flags.max],
];

function readRange({ workers, min, max }: PoolFlags): { min: number; max: number } | undefined {
  if (min === undefined && max === undefined) {
    return undefined;
  }
  if (workers !== undefined) {
    throw usageError('--workers cannot be used with --min or --max', 'use either a fixed size or a range');
  }
  if (max === undefined) {
    throw usageError('--min needs --max', 'add --max COUNT');
  }
  return { min: countFlag('--min', min ?? '0'), max: countFlag('--max', max) };
}

export async function autoscalePool(
  session: Session,
  cluster: string,
  pool: string,
  flags: PoolFlags,
): Promise<void> {
  const isHalf = (flags.min === undefined) !== (flags.max === undefined) && flags.workers === undefined;
  const { pools = [] } = isHalf ? await session.api.get('clusters/{cluster}', { cluster }) : {};
  const kept = pools.find(({ name }) => name === pool)?.autoscale;
  const range = readRange({ ...(kept && { min: String(kept.min), max: String(kept.max) }), ...flags });
  if (range === undefined && flags.workers === undefined) {
    throw usageError('no range specified', 'add --max COUNT, or --workers COUNT to turn autoscaling off');
  }
  const machines = flags.workers === undefined ? {} : { [pool]: countFlag('--workers', flags.workers) };
  const body = { machines, autoscale: { [pool]: range ?? null } };
  return runChange(session, 'clusters/{cluster}:scale', { cluster, body }, flags, poolInputs(pool, flags));
}

export async function addPool(
  session: Session,
  cluster: string,
  name: string,
  flags: PoolFlags & { readonly class: string },
): Promise<void> {
  const autoscale = readRange(flags);
  const size = autoscale ? { autoscale } : { size: countFlag('--workers', flags.workers ?? '1') };
  const body = { name, machineClass: flags.class, ...size };
  return runChange(session, 'clusters/{cluster}:add-pool', { cluster, body }, flags, poolInputs(name, flags));
}

export function removePool(
  session: Session,
  cluster: string,
  name: string,
  flags: ChangeFlags,
): Promise<void> {
  return runChange(session, 'clusters/{cluster}:remove-pool', { cluster, body: { name } }, flags);
}

export interface CreateFlags extends ChangeFlags {
  readonly size: string;
  readonly recommended?: true;
  readonly label?: string;
  readonly ttl?: string;
  readonly workers?: string;
  readonly class?: string;
  readonly talos?: string;
  readonly kubernetes?: string;
}

export async function create(session: Session, name: string, flags: CreateFlags): Promise<void> {
  const { recommended } = flags;
  const workers = flags.workers === undefined ? undefined : countFlag('--workers', flags.workers);
  const versions = { talosVersion: flags.talos, kubernetesVersion: flags.kubernetes };
  const labels = flags.label === undefined ? undefined : parseLabels([flags.label]);
  const ttlSeconds = flags.ttl === undefined ? undefined : lifetimeFlag('--ttl', flags.ttl);
  const body = {
    name,
    size: flags.size,
    workers,
    machineClass: flags.class,
    recommended,
    labels,
    ttlSeconds,
    ...versions,
  };
  await runChange(session, 'clusters', { body }, flags, [
    [TEMPLATE_PATHS.name, 'the name', name],
    [TEMPLATE_PATHS.labels, '--label', labels],
    [TEMPLATE_PATHS.size, '--size', flags.size],
    ...versionInputs(flags),
    ...poolInputs('workers', flags),
  ]);
  if ((flags.talos ?? flags.kubernetes) !== undefined && flags.dryRun !== true && isTable(session.format)) {
    await hintAtPinnedVersions(session, name);
  }
}

async function hintAtPinnedVersions({ api, terminal }: Session, cluster: string): Promise<void> {
  // The cluster has been created, so a failure to read it must not fail the command.
  const found = await api.get('clusters/{cluster}', { cluster, retryForMs: 0 }).catch(() => undefined);
  const { talos, kubernetes } = found?.follows ?? {};
  const pinned = [...(talos === null ? ['Talos'] : []), ...(kubernetes === null ? ['Kubernetes'] : [])];
  if (pinned.length > 0) {
    terminal.err(
      `${cluster} gets no patch release of ${pinned.join(' or ')} by itself. A new cluster follows them if you give a minor version or none.\n`,
    );
  }
}

function readCount(text: string): [string, number] {
  const [, set, count] = /^([^=]+)=(\d{1,4})$/.exec(text) ?? [];
  if (set === undefined) {
    const next = 'use a value such as gpu=3; for a managed control plane, use quorate cluster resize';
    throw usageError(`${JSON.stringify(text)} is not in POOL=COUNT format`, next);
  }
  return [set, Number(count)];
}
