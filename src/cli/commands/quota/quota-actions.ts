/** `quorate tenant quota` and `quorate tenant quota-defaults`. */
import type { Quota, QuotaDefaults } from '../../api/api-types';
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

/** The API replaces all of a tenant's quota limits at once, so limits without a flag are sent unchanged. */
export async function quota(session: Session, flags: QuotaFlags): Promise<void> {
  const wanted = readAmounts(flags);
  const sizes = readSizeLimits(flags);
  const classes = namesFlag(flags.class ?? '').map(readClassLimit);

  let found = await session.api.get('quota');
  if (wanted.length + classes.length + sizes.length > 0) {
    const kept = COUNTED.map((what) => [what, found[what].limit] as const);
    found = await session.api.put('quota', {
      body: {
        ...Object.fromEntries([...kept, ...wanted]),
        ...(classes.length > 0 && { classes: withClassLimits(found, classes) }),
        ...(sizes.length > 0 && { sizes: withSizeLimits(found, sizes) }),
      },
    });
  }
  const { tenant } = await session.api.target();
  const shape = { noun: 'quota', name: () => tenant, columns: [] };
  await printOne(session, found, shape, quotaText);
}

export async function quotaDefaults(session: Session, flags: Omit<QuotaFlags, 'class'>): Promise<void> {
  const wanted = readAmounts(flags);
  const sizes = readSizeLimits(flags);
  let found = await session.api.get('/fleet/quota-defaults');
  if (wanted.length + sizes.length > 0) {
    const kept = COUNTED.map((what) => [what, found[what]] as const);
    found = await session.api.put('/fleet/quota-defaults', {
      body: { ...Object.fromEntries([...kept, ...wanted]), sizes: withSizeLimits(found, sizes) },
    });
  }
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

export const quotaLine = (defaults: QuotaDefaults): string =>
  limitsOf(defaults)
    .map(({ name, limit }) => `${name}: ${limitText(limit)}`)
    .join(', ');

const readAmounts = (flags: QuotaFlags): (readonly [string, number])[] =>
  ([...COUNTED, 'serviceAddresses'] as const).flatMap((what) => {
    const text = flags[what];
    const flag = what === 'serviceAddresses' ? '--service-addresses' : `--${what}`;
    return text === undefined ? [] : [[what, countFlag(flag, text)] as const];
  });

/** Null is no limit, and undefined removes the entry. The name `*` stands for all other sizes. */
type SizeLimit = readonly [name: string, limit: number | null | undefined];

function readSizeLimits({ size = '', otherSizes }: QuotaFlags): SizeLimit[] {
  const read = (text: string, typed: string, example: string): SizeLimit => {
    const [, name, limit = ''] = /^([^=]+)=(\d+|unlimited|default)$/.exec(text) ?? [];
    if (name === undefined) {
      throw usageError(`${typed} is not a valid limit`, `use a value such as ${example}`);
    }
    if (limit === 'unlimited') {
      return [name, null];
    }
    return [name, limit === 'default' ? undefined : Number(limit)];
  };
  return [
    ...namesFlag(size).map((text) => read(text, `--size ${text}`, 'xs=2, xs=unlimited or xs=default')),
    ...(otherSizes === undefined
      ? []
      : [read(`*=${otherSizes}`, `--other-sizes ${otherSizes}`, '0, unlimited or default')]),
  ];
}

function withSizeLimits(
  { sizeLimits = {} }: Partial<Pick<Quota, 'sizeLimits'>>,
  wanted: readonly SizeLimit[],
): Record<string, number | null> {
  const limits = new Map([...Object.entries(sizeLimits), ...wanted]);
  return Object.fromEntries(
    [...limits].flatMap(([name, limit]) => (limit === undefined ? [] : [[name, limit]])),
  );
}

/** An undefined limit stands for the class's default. */
type ClassLimit = readonly [name: string, limit: number | undefined];

function readClassLimit(text: string): ClassLimit {
  const [, name, limit] = /^([^=]+)=(\d+|default)$/.exec(text) ?? [];
  if (name === undefined) {
    throw usageError(
      `--class ${text} is not in CLASS=COUNT format`,
      'use a value such as small=5 or small=default',
    );
  }
  return [name, limit === 'default' ? undefined : Number(limit)];
}

const withClassLimits = ({ classes }: Quota, wanted: readonly ClassLimit[]): Record<string, number> => {
  const limits = new Map([
    ...classes.filter(({ isDefault }) => !isDefault).map(({ name, limit }): ClassLimit => [name, limit]),
    ...wanted,
  ]);
  return Object.fromEntries(
    [...limits].flatMap(([name, limit]) => (limit === undefined ? [] : [[name, limit]])),
  );
};

/** A server of an older release reports no classes, sizes or service addresses. */
const quotaText = ({
  classes = [],
  sizes = [],
  serviceAddresses,
  ...found
}: Omit<Quota, 'classes' | 'sizes' | 'serviceAddresses'> & Partial<Quota>): string =>
  renderTable(
    [
      ...COUNTED.map((name) => ({ name, ...found[name] })),
      ...(serviceAddresses === undefined ? [] : [{ name: 'service addresses', ...serviceAddresses }]),
      ...sizes.map((one) => ({ ...one, name: `size ${one.name}` })),
      ...classes.map((one) => ({ ...one, name: `class ${one.name}` })),
    ],
    [
      { title: 'RESOURCE', cell: ({ name }) => name },
      { title: 'USED', cell: ({ used }) => String(used) },
      { title: 'LIMIT', cell: ({ limit }) => limitText(limit) },
    ],
  );
