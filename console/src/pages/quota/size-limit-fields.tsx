import { NativeSelect } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { CountInput } from '../../ui/forms/fields';
import classes from './quota.module.css';

type SizeLimits = Schemas['Quota']['sizeLimits'];
/** Null means unlimited, and undefined means that no limit is set. */
type Limit = number | null | undefined;

interface SizeLimitProps {
  readonly sizes: readonly { readonly name: string }[];
  /** The default of each size. It is absent in the form of the defaults themselves. */
  readonly defaults?: Schemas['QuotaDefaults']['sizes'];
  readonly limits: SizeLimits;
  readonly setLimits: (limits: SizeLimits) => void;
}

/** The key of the limit for every size that has none of its own. */
const OTHERS = '*';

const limitText = (limit: number | null): string => String(limit ?? 'No limit');

/** Describes the limit that applies to a size while its field is empty. */
function placeholderOf(name: string, limits: SizeLimits, defaults: SizeLimitProps['defaults']): string {
  if (limits[name] === null) {
    return limitText(null);
  }
  const others = limits[OTHERS];
  if (others !== undefined) {
    return limitText(others);
  }
  const byDefault = defaults?.find((one) => one.name === name)?.limit ?? null;
  return byDefault === null ? limitText(null) : `Default ${byDefault}`;
}

/** The choices for sizes without a limit of their own. A value is the limit as JSON, or empty if none is set. */
function choicesFor(current: Limit, hasDefaults: boolean): { value: string; label: string }[] {
  return [
    { value: '', label: hasDefaults ? 'Use the default quota' : 'No limit' },
    ...(hasDefaults ? [{ value: 'null', label: 'No limit' }] : []),
    { value: '0', label: 'Not allowed' },
    ...(typeof current === 'number' && current > 0
      ? [{ value: String(current), label: `${current} of each` }]
      : []),
  ];
}

/** One field for each size, and a choice of what an empty one means. */
export function SizeLimitFields({ sizes, defaults, limits, setLimits }: SizeLimitProps) {
  const set = (name: string, limit: Limit): void => {
    const { [name]: _, ...rest } = limits;
    setLimits(limit === undefined ? rest : { ...rest, [name]: limit });
  };
  const others = limits[OTHERS];
  const hasDefaults = defaults !== undefined;
  // Without defaults, unlimited and unset mean the same, so they share one choice.
  const isUnset = others === undefined || (others === null && !hasDefaults);
  return (
    <>
      {sizes.map(({ name }) => (
        <CountInput
          key={name}
          required={false}
          label={`Size ${name}`}
          placeholder={placeholderOf(name, limits, defaults)}
          hideControls
          value={limits[name] ?? ''}
          onChange={(value) => set(name, value === '' ? undefined : Number(value))}
        />
      ))}
      <NativeSelect
        className={classes.others}
        label="Other sizes"
        description="Applies to each size that is empty above, and to sizes that are added later."
        value={isUnset ? '' : String(others)}
        data={choicesFor(others, hasDefaults)}
        onChange={({ target: { value } }) =>
          set(OTHERS, value === '' ? undefined : (JSON.parse(value) as number | null))
        }
      />
    </>
  );
}
