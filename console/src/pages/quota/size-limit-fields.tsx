import { NativeSelect } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { CountInput } from '../../ui/forms/fields';
import classes from '../../ui/forms/inline-form.module.css';

type SizeLimits = Schemas['Quota']['sizeLimits'];

interface SizeLimitProps {
  readonly sizes: readonly { readonly name: string; readonly used?: number }[];
  /** The default of each size. It is absent in the form of the defaults themselves. */
  readonly defaults?: Schemas['QuotaDefaults']['sizes'];
  readonly limits: SizeLimits;
  readonly setLimits: (limits: SizeLimits) => void;
}

/** The key of the limit for every size that has none of its own. */
const OTHERS = '*';

export const limitText = (limit: number | null): string => String(limit ?? 'No limit');

/** One field for each size, and a choice of what an empty one means. */
export function SizeLimitFields({ sizes, defaults, limits, setLimits }: SizeLimitProps) {
  const set = (name: string, limit: number | null | undefined): void => {
    const { [name]: _, ...others } = limits;
    setLimits(limit === undefined ? others : { ...others, [name]: limit });
  };
  const others = limits[OTHERS];
  const whenEmpty = (name: string): string => {
    const byDefault = defaults?.find((one) => one.name === name)?.limit ?? null;
    if (limits[name] === null || others !== undefined) {
      return limitText(limits[name] === null ? null : (others ?? null));
    }
    return byDefault === null ? limitText(null) : `Default ${byDefault}`;
  };
  const unset = defaults === undefined ? 'No limit' : 'Their default';
  return (
    <>
      {sizes.map(({ name, used }) => (
        <CountInput
          key={name}
          required={false}
          className={classes.limit}
          label={`Size ${name}`}
          description={used === undefined ? undefined : `${used} in use`}
          placeholder={whenEmpty(name)}
          hideControls
          value={limits[name] ?? ''}
          onChange={(value) => set(name, value === '' ? undefined : Number(value))}
        />
      ))}
      <NativeSelect
        label="Empty and future sizes"
        value={others === undefined || (others === null && defaults === undefined) ? '' : String(others)}
        data={[
          { value: '', label: unset },
          ...(defaults === undefined ? [] : [{ value: 'null', label: 'No limit' }]),
          { value: '0', label: 'Not allowed' },
          ...(typeof others === 'number' && others > 0
            ? [{ value: String(others), label: `${others} of each` }]
            : []),
        ]}
        onChange={({ target: { value } }) =>
          set(OTHERS, value === '' ? undefined : (JSON.parse(value) as number | null))
        }
      />
    </>
  );
}
