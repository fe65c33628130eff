/** `quorate tenant quota` and `quorate tenant quota-defaults`. */
import type { Quota, QuotaDefaults } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printText } from '../../output/print-result';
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

/** The quota for a new tenant, without the limits that stay at their defaults. Undefined if no flag names a limit. */
export function readFirstQuota(flags: QuotaFlags): WholeQuota | undefined {
  const change = readChange(flags);
  if (Object.keys(change).length === 0) {
    return undefined;
  }
  const { classes, sizes, ...amounts } = change;
  return {
    ...withoutDefaults<number>(amounts),
    ...(classes && { classes: withoutDefaults(classes) }),
    ...(sizes && { sizes: withoutDefaults(sizes) }),
  };
}

const withoutDefaults = <T>(limits: Limits<T | 'default'>): Limits<T> =>
  Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit !== 'default')) as Limits<T>;

export async function quota(session: Session, flags: QuotaFlags): Promise<void> {
  const { api } = session;
  const change = readChange(flags);
  const found =
    Object.keys(change).length === 0 ? await api.get('quota') : await api.patch('quota', { body: change });
  const { tenant } = await session.api.target();
  await printText(session, found, `quota/${tenant}`, quotaText);
}

export async function quotaDefaults(session: Session, flags: Omit<QuotaFlags, 'class'>): Promise<void> {
  const { api } = session;
  const change = readChange(flags);
  const found =
    Object.keys(change).length === 0 ? await api.get(DEFAULTS) : await api.patch(DEFAULTS, { body: change });
  await printText(session, found, 'quota/defaults', (defaults) =>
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
}: QuotaDefaults): { name: string; limit: number | null }[] => [
  ...COUNTED.map((name) => ({ name, limit: amounts[name] })),
  { name: 'service addresses', limit: serviceAddresses },
  ...sizes.map(({ name, limit }) => ({ name: `size ${name}`, limit })),
  ...classes.map(({ name, limit }) => ({ name: `class ${name}`, limit })),
];

const limitText = (limit: number | null): string => String(limit ?? 'unlimited');

export const quotaLine = (found: Quota): string =>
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
  classes,
  sizes,
  serviceAddresses,
  ...found
}: Quota): { name: string; used: number; limit: number | null }[] => [
  ...COUNTED.map((name) => ({ name, ...found[name] })),
  { name: 'service addresses', ...serviceAddresses },
  ...sizes.map((one) => ({ ...one, name: `size ${one.name}` })),
  ...classes.map((one) => ({ ...one, name: `class ${one.name}` })),
];

const quotaText = (found: Quota): string =>
  renderTable(usesOf(found), [
    { title: 'RESOURCE', cell: ({ name }) => name },
    { title: 'USED', cell: ({ used }) => String(used) },
    { title: 'LIMIT', cell: ({ limit }) => limitText(limit) },
  ]);
