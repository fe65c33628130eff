/** The quota that new tenants get. */
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { quotaDefaultsQuery } from '../../api/fleet';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { Facts } from '../../ui/facts';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { CountInput } from '../../ui/forms/fields';
import { Notice } from '../../ui/notice';
import { Loading } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { LIMITS } from './quota-section';
import { limitText, SizeLimitFields } from './size-limit-fields';
import classes from '../../ui/forms/inline-form.module.css';

const listLimits = (limits: Schemas['QuotaDefaults']['sizes']): string =>
  limits.map(({ name, limit }) => `${name}: ${limitText(limit).toLowerCase()}`).join(', ');

export function NewTenantQuota() {
  const { data, error, refetch } = useQuery(quotaDefaultsQuery);
  if (data === undefined) {
    return error === null ? <Loading rows={2} /> : <ProblemNotice error={error} retry={refetch} />;
  }
  const { clusters, machines, tokens, serviceAddresses, sizes, classes: offered } = data;
  return (
    <section aria-label="Its quota">
      <Facts
        facts={{
          Quota: `${clusters} clusters, ${machines} machines, ${tokens} tokens`,
          'Control planes': listLimits(sizes),
          'Offered workers': listLimits(offered) || null,
          'Service addresses': String(serviceAddresses),
        }}
      />
      {sizes.some(({ limit }) => limit === null) && (
        <Notice tone="warn">
          It could create {clusters} control planes of a size without a limit. Change that under Default
          quota, or on the tenant’s page.
        </Notice>
      )}
    </section>
  );
}

export function EditQuotaDefaults() {
  const refusals = useRefusals(PLATFORM);
  const { data } = useQuery({
    ...quotaDefaultsQuery,
    enabled: refusals('quota-defaults', 'get') === undefined,
  });
  const refused = refusals('quota-defaults', 'write');
  return (
    data !== undefined && (
      <ConfirmButton
        look="plain"
        text="Default quota…"
        refused={refused}
        title="Default quota"
        label="Save"
        isWide
        initial={{
          clusters: data.clusters,
          machines: data.machines,
          tokens: data.tokens,
          serviceAddresses: data.serviceAddresses,
          sizes: data.sizeLimits,
        }}
        act={({ values: body }) => api.PUT('/api/v1/fleet/quota-defaults', { body })}
      >
        {({ field, values }) => (
          <>
            <fieldset className={classes.group}>
              <legend>For each new tenant</legend>
              {(Object.keys(LIMITS) as (keyof typeof LIMITS)[]).map((name) => (
                <CountInput key={name} className={classes.limit} label={LIMITS[name]} {...field(name)} />
              ))}
            </fieldset>
            <fieldset className={classes.group}>
              <legend>Control planes, for each tenant without a limit of its own</legend>
              <SizeLimitFields
                sizes={data.sizes}
                limits={values.sizes}
                setLimits={field('sizes').onChange as (limits: object) => void}
              />
            </fieldset>
            <p className="q-dim">
              A lower limit removes no cluster. Each offered class has its default under Providers.
            </p>
          </>
        )}
      </ConfirmButton>
    )
  );
}
