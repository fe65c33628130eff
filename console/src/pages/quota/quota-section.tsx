import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { offeredClassesQuery } from '../../api/platform';
import { quotaQuery } from '../../api/tenant';
import { ActionButton } from '../../ui/forms/action-button';
import { CountInput } from '../../ui/forms/fields';
import { useRequestForm } from '../../ui/forms/use-request-form';
import { Loading, Section } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { State } from '../../ui/state';
import classes from '../../ui/forms/inline-form.module.css';
import { quotaDefaultsQuery } from '../../api/fleet';
import { SizeLimitFields } from './size-limit-fields';

export const LIMITS = {
  clusters: 'Clusters',
  machines: 'Machines',
  tokens: 'Tokens',
  serviceAddresses: 'Service addresses',
} as const;

const limitsOf = ({ clusters, machines, tokens, serviceAddresses }: Schemas['Quota']) => ({
  clusters: clusters.limit,
  machines: machines.limit,
  tokens: tokens.limit,
  serviceAddresses: serviceAddresses.limit,
});

/** The limits of offered classes that were set for this tenant. The others follow their class's default. */
const classLimitsOf = (quota: Schemas['Quota']): Record<string, number> =>
  Object.fromEntries(
    quota.classes.filter(({ isDefault }) => !isDefault).map(({ name, limit }) => [name, limit]),
  );

export function QuotaSection({ tenant }: { tenant: string }) {
  const { data, error, refetch } = useQuery(quotaQuery(tenant));
  const [isSaved, setSaved] = useState(false);
  return (
    <Section title="Quota" aside={<span role="status">{isSaved && <State state="Saved" tone="ok" />}</span>}>
      {error !== null && <ProblemNotice error={error} retry={refetch} />}
      {data === undefined && error === null && <Loading rows={1} />}
      {/* Keyed by limits only, so a usage change does not reset the form. */}
      {data !== undefined && (
        <QuotaForm
          key={JSON.stringify([limitsOf(data), classLimitsOf(data), data.sizeLimits])}
          tenant={tenant}
          quota={data}
          setSaved={setSaved}
        />
      )}
    </Section>
  );
}

function QuotaForm({
  tenant,
  quota,
  setSaved,
}: {
  tenant: string;
  quota: Schemas['Quota'];
  setSaved: (isSaved: boolean) => void;
}) {
  const refused = useRefusals(tenant)('quota', 'write');
  const { data: offered } = useQuery(offeredClassesQuery);
  const { data: defaults } = useQuery(quotaDefaultsQuery);
  const initial = { ...limitsOf(quota), classes: classLimitsOf(quota), sizes: quota.sizeLimits };
  const { field, values, set, submit, isPending, error } = useRequestForm(initial, (body) =>
    api
      .PUT('/api/v1/tenants/{tenant}/quota', { params: { path: { tenant } }, body })
      .then(() => setSaved(true)),
  );
  const setClassLimit = (name: string, value: string | number): void => {
    const { [name]: _, ...others } = values.classes;
    set('classes', value === '' ? others : { ...others, [name]: Number(value) });
  };
  return (
    <form className={classes.inline} onSubmit={submit} onChange={() => setSaved(false)}>
      {(Object.keys(LIMITS) as (keyof typeof LIMITS)[]).map((name) => (
        <CountInput
          key={name}
          className={classes.limit}
          label={LIMITS[name]}
          description={`${quota[name].used} in use`}
          {...field(name)}
        />
      ))}
      {offered?.items.map(({ name, defaultQuota }) => (
        <CountInput
          key={name}
          required={false}
          className={classes.limit}
          label={`Class ${name}`}
          description={`${quota.classes.find((one) => one.name === name)?.used ?? 0} in use`}
          placeholder={`Default ${defaultQuota}`}
          hideControls
          value={values.classes[name] ?? ''}
          onChange={(value) => setClassLimit(name, value)}
        />
      ))}
      <fieldset className={classes.group}>
        <legend>Control planes</legend>
        <SizeLimitFields
          sizes={quota.sizes}
          defaults={defaults?.sizes ?? []}
          limits={values.sizes}
          setLimits={(sizes) => set('sizes', sizes)}
        />
      </fieldset>
      <ActionButton type="submit" look="plain" refused={refused} loading={isPending}>
        Save
      </ActionButton>
      {error !== null && <ProblemNotice error={error} />}
    </form>
  );
}
