import type { Schemas } from '../../api/client';
import { CountInput } from '../../ui/forms/fields';
import type { Fields } from '../../ui/forms/use-request-form';
import { AMOUNT_KEYS, AMOUNTS, type Limits } from './quota-change';
import { SizeLimitFields } from './size-limit-fields';
import classes from './quota.module.css';

interface QuotaFieldsProps extends Fields<Limits> {
  readonly sizes: readonly { readonly name: string }[];
  /** What an empty field falls back to. It is absent in the form of the defaults themselves. */
  readonly defaults?: Schemas['QuotaDefaults'];
}

/** The inputs of a quota, in the dialogs for a tenant, a new tenant and the defaults. */
export function QuotaFields({ field, values, sizes, defaults }: QuotaFieldsProps) {
  const setClassLimit = (name: string, value: string | number): void => {
    const { [name]: _, ...others } = values.classes;
    (field('classes').onChange as (limits: object) => void)(
      value === '' ? others : { ...others, [name]: Number(value) },
    );
  };
  return (
    <>
      <fieldset className={classes.fields}>
        <legend>Totals</legend>
        {AMOUNT_KEYS.map((name) => (
          <CountInput key={name} label={AMOUNTS[name]} withAsterisk={false} hideControls {...field(name)} />
        ))}
      </fieldset>
      <fieldset className={classes.fields}>
        <legend>Managed control planes</legend>
        <SizeLimitFields
          sizes={sizes}
          defaults={defaults?.sizes}
          limits={values.sizes}
          setLimits={field('sizes').onChange as (limits: object) => void}
        />
      </fieldset>
      {defaults !== undefined && defaults.classes.length > 0 && (
        <fieldset className={classes.fields}>
          <legend>Workers of offered classes</legend>
          {defaults.classes.map(({ name, limit }) => (
            <CountInput
              key={name}
              required={false}
              label={`Class ${name}`}
              placeholder={`Default ${limit}`}
              hideControls
              value={values.classes[name] ?? ''}
              onChange={(value) => setClassLimit(name, value)}
            />
          ))}
        </fieldset>
      )}
    </>
  );
}
