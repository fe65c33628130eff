/** `quorate tenant quota` and `quorate tenant quota-defaults`. */
import type { Quota, QuotaDefaults } from '../../api/api-types';
import { ApiError } from '../../api/read-problem';
import { usageError } from '../../cli-error';
import { printOne } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import { countFlag, namesFlag, type Session } from '../session';

export interface QuotaFlags {
  readonly clusters?: string;
  readonly machines?: string;
  readonly tokens?: string;
  readonly serviceAddresses?: string;
  readonly class?: string;
  readonly size?: string;
  readonly otherSizes?: string;
}
const COUNTED = ['clusters', 'machines', 'tokens'] as const;
const DEFAULTS = '/fleet/quota-defaults';

type Limits<T> = Readonly<Record<string, T>>;
type Amounts<T> = Readonly<Partial<Record<(typeof COUNTED)[number] | 'serviceAddresses', T>>>;

interface WholeQuota extends Amounts<number> {
  readonly classes?: Limits<number>;
  readonly sizes?: Limits<number | null>;
}

interface QuotaChange extends Amounts<number | 'default'> {
  readonly classes?: Limits<number | 'default'>;
  readonly sizes?: Limits<number | null | 'default'>;
}

/** A server of an older release reports no classes, sizes or service addresses. */
type AnyQuota = Pick<Quota, (typeof COUNTED)[number]> & Partial<Quota>;

/** The limits that the flags name, as the body of a partial update. */
function readChange(flags: QuotaFlags): QuotaChange {
  const sizes = readSizeLimits(flags);
  const classes = namesFlag(flags.class ?? '').map(readClassLimit);
  return {
    ...Object.fromEntries(readAmounts(flags)),
    ...(classes.length > 0 && { classes: Object.fromEntries(classes) }),
    ...(sizes.length > 0 && { sizes: Object.fromEntries(sizes) }),
  };
}

/** The quota for a new tenant. Undefined if no flag names a limit. */
export function readFirstQuota(flags: QuotaFlags): WholeQuota | undefined {
  const change = readChange(flags);
  return Object.keys(change).length === 0 ? undefined : mergeInto({}, change);
}

function mergeInto(stored: WholeQuota, { classes, sizes, ...amounts }: QuotaChange): WholeQuota {
  const merge = <T>(own: Limits<T> = {}, changed: Limits<T | 'default'>): Limits<T> =>
    Object.fromEntries(
      Object.entries({ ...own, ...changed }).filter(([, limit]) => limit !== 'default'),
    ) as Limits<T>;
  const { classes: ownClasses, sizes: ownSizes, ...kept } = stored;
  return {
    ...merge<number>(kept, amounts),
    ...(classes && { classes: merge(ownClasses, classes) }),
    ...(sizes && { sizes: merge(ownSizes, sizes) }),
  };
}

/** A server up to 0.6.0 has only PUT, which resets omitted amounts, so it gets the current ones again. */
async function patchOrPut<T>(patch: Promise<T>, put: () => Promise<T>): Promise<T> {
  try {
    return await patch;
  } catch (error) {
    if (error instanceof ApiError && error.problem.code === 'ROUTE_NOT_FOUND') {
      return put();
    }
    throw error;
  }
}

export async function quota(session: Session, flags: QuotaFlags): Promise<void> {
  const { api } = session;
  const change = readChange(flags);
  const put = async (): Promise<Quota> => {
    const {
      clusters,
      machines,
      tokens,
      classes = [],
      sizeLimits = {},
    } = (await api.get('quota')) as AnyQuota;
    const own = classes
      .filter(({ isDefault }) => !isDefault)
      .map(({ name, limit }) => [name, limit] as const);
    const amounts = { clusters: clusters.limit, machines: machines.limit, tokens: tokens.limit };
    const stored = { ...amounts, classes: Object.fromEntries(own), sizes: sizeLimits };
    return api.put('quota', { body: mergeInto(stored, change) });
  };
  const found =
    Object.keys(change).length === 0
      ? await api.get('quota')
      : await patchOrPut(api.patch('quota', { body: change }), put);
  const { tenant } = await session.api.target();
  const shape = { noun: 'quota', name: () => tenant, columns: [] };
  await printOne(session, found, shape, quotaText);
}

export async function quotaDefaults(session: Session, flags: Omit<QuotaFlags, 'class'>): Promise<void> {
  const { api } = session;
  const change = readChange(flags);
  const put = async (): Promise<QuotaDefaults> => {
    const { clusters, machines, tokens, sizeLimits: sizes } = await api.get(DEFAULTS);
    return api.put(DEFAULTS, { body: mergeInto({ clusters, machines, tokens, sizes }, change) });
  };
  const found =
    Object.keys(change).length === 0
      ? await api.get(DEFAULTS)
      : await patchOrPut(api.patch(DEFAULTS, { body: change }), put);
  const shape = { noun: 'quota', name: () => 'defaults', columns: [] };
  await printOne(session, found, shape, (defaults) =>
    renderTable(limitsOf(defaults), [
      { title: 'RESOURCE', cell: ({ name }) => name },
      { title: 'LIMIT', cell: ({ limit }) => limitText(limit) },
    ]),
  );
}

const limitsOf = ({
  sizes,
  classes,
  serviceAddresses,
  ...amounts
}: Omit<QuotaDefaults, 'serviceAddresses'> & Partial<QuotaDefaults>): {
  name: string;
  limit: number | null;
}[] => [
  ...COUNTED.map((name) => ({ name, limit: amounts[name] })),
  ...(serviceAddresses === undefined ? [] : [{ name: 'service addresses', limit: serviceAddresses }]),
  ...sizes.map(({ name, limit }) => ({ name: `size ${name}`, limit })),
  ...classes.map(({ name, limit }) => ({ name: `class ${name}`, limit })),
];

const limitText = (limit: number | null): string => String(limit ?? 'unlimited');

export const quotaLine = (found: AnyQuota): string =>
  usesOf(found)
    .map(({ name, limit }) => `${name}: ${limitText(limit)}`)
    .join(', ');

const readAmounts = (flags: QuotaFlags): (readonly [string, number | 'default'])[] =>
  ([...COUNTED, 'serviceAddresses'] as const).flatMap((what) => {
    const text = flags[what];
    const flag = what === 'serviceAddresses' ? '--service-addresses' : `--${what}`;
    return text === undefined ? [] : [[what, text === 'default' ? text : countFlag(flag, text)] as const];
  });

/** Null is no limit. The name `*` stands for all other sizes. */
type SizeLimit = readonly [name: string, limit: number | null | 'default'];

function readSizeLimits({ size = '', otherSizes }: QuotaFlags): SizeLimit[] {
  const read = (text: string, typed: string, example: string): SizeLimit => {
    const [, name, limit = ''] = /^([^=]+)=(\d+|unlimited|default)$/.exec(text) ?? [];
    if (name === undefined) {
      throw usageError(`${typed} is not a valid limit`, `use a value such as ${example}`);
    }
    if (limit === 'unlimited') {
      return [name, null];
    }
    return [name, limit === 'default' ? limit : Number(limit)];
  };
  return [
    ...namesFlag(size).map((text) => read(text, `--size ${text}`, 'xs=2, xs=unlimited or xs=default')),
    ...(otherSizes === undefined
      ? []
      : [read(`*=${otherSizes}`, `--other-sizes ${otherSizes}`, '0, unlimited or default')]),
  ];
}

type ClassLimit = readonly [name: string, limit: number | 'default'];

function readClassLimit(text: string): ClassLimit {
  const [, name, limit] = /^([^=]+)=(\d+|default)$/.exec(text) ?? [];
  if (name === undefined) {
    throw usageError(
      `--class ${text} is not in CLASS=COUNT format`,
      'use a value such as small=5 or small=default',
    );
  }
  return [name, limit === 'default' ? limit : Number(limit)];
}

const usesOf = ({
  classes = [],
  sizes = [],
  serviceAddresses,
  ...found
}: AnyQuota): { name: string; used: number; limit: number | null }[] => [
  ...COUNTED.map((name) => ({ name, ...found[name] })),
  ...(serviceAddresses === undefined ? [] : [{ name: 'service addresses', ...serviceAddresses }]),
  ...sizes.map((one) => ({ ...one, name: `size ${one.name}` })),
  ...classes.map((one) => ({ ...one, name: `class ${one.name}` })),
];

const quotaText = (found: AnyQuota): string =>
  renderTable(usesOf(found), [
    { title: 'RESOURCE', cell: ({ name }) => name },
    { title: 'USED', cell: ({ used }) => String(used) },
    { title: 'LIMIT', cell: ({ limit }) => limitText(limit) },
  ]);
