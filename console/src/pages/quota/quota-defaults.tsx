/** The quota that new tenants get. */
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { quotaDefaultsQuery } from '../../api/fleet';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import type { Fields } from '../../ui/forms/use-request-form';
import { Notice } from '../../ui/notice';
import { quotaChangeOf, type Limits } from './quota-change';
import { QuotaFields } from './quota-fields';
import classes from './quota.module.css';

type Defaults = Schemas['QuotaDefaults'];

/** A new tenant gets the default amounts, and has no limits of its own for sizes and classes. */
export const firstLimitsOf = ({ clusters, machines, tokens, serviceAddresses }: Defaults): Limits => ({
  clusters,
  machines,
  tokens,
  serviceAddresses,
  sizes: {},
  classes: {},
});

export function NewTenantQuota({ defaults, ...fields }: Fields<Limits> & { defaults: Defaults }) {
  const { clusters, machines, tokens, sizes: own } = fields.values;
  const hasUnlimitedSize = defaults.sizes.some(({ name, limit }) => {
    const key = Object.hasOwn(own, name) ? name : '*';
    return (Object.hasOwn(own, key) ? own[key] : limit) === null;
  });
  return (
    <>
      <details className={classes.fold}>
        <summary>
          Quota: {clusters} clusters, {machines} machines and {tokens} API tokens
        </summary>
        <div>
          <QuotaFields {...fields} sizes={defaults.sizes} defaults={defaults} />
        </div>
      </details>
      {hasUnlimitedSize && (
        <Notice tone="warn">
          The tenant could create {clusters} control planes of a size that has no limit.
        </Notice>
      )}
    </>
  );
}

export function EditQuotaDefaults() {
  const refusals = useRefusals(PLATFORM);
  const { data } = useQuery({
    ...quotaDefaultsQuery,
    enabled: refusals('quota-defaults', 'get') === undefined,
  });
  if (data === undefined) {
    return null;
  }
  const limits = { ...firstLimitsOf(data), sizes: data.sizeLimits };
  return (
    <ConfirmButton
      look="plain"
      text="Default quota…"
      refused={refusals('quota-defaults', 'write')}
      title="Default quota"
      label="Save"
      isWide
      initial={{ ...limits, before: limits }}
      act={({ values }) => {
        const { classes: _, ...body } = quotaChangeOf(values.before, values);
        return api.PATCH('/api/v1/fleet/quota-defaults', { body });
      }}
    >
      {(fields) => (
        <>
          <p>
            Each new tenant gets the totals. The limit of a size also applies to existing tenants that have
            none of their own. A lower limit removes no cluster.
          </p>
          <QuotaFields {...fields} sizes={data.sizes} />
          <p className="q-dim">Each offered class has its default under Providers.</p>
        </>
      )}
    </ConfirmButton>
  );
}
