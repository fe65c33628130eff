/** Creates a missing machine class that the template references. */
import { NativeSelect } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { rowsOf } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { providersQuery } from '../../api/tenant';
import { ActionButton } from '../../ui/forms/action-button';
import { classBody, ClassShapeFields, DEFAULT_CLASS_SHAPE } from '../../ui/forms/fields';
import { useRequestForm } from '../../ui/forms/use-request-form';
import { Notice } from '../../ui/notice';
import { ProblemNotice } from '../../ui/problem-notice';
import classes from './template.module.css';

export function MissingClass({ tenant, name }: { tenant: string; name: string }) {
  const { data } = useInfiniteQuery(providersQuery(tenant));
  const providers = data && rowsOf(data).map((one) => one.name);
  // Without a provider the tenant cannot create the class, and the template's error names the classes that it can use.
  return providers === undefined || providers.length === 0 ? null : (
    <NewClass tenant={tenant} name={name} providers={providers} />
  );
}

function NewClass({
  tenant,
  name,
  providers,
}: {
  tenant: string;
  name: string;
  providers: readonly string[];
}) {
  const refused = useRefusals(tenant)('machine-class', 'create');
  const initial = { name, provider: providers[0], ...DEFAULT_CLASS_SHAPE };
  const { field, submit, isPending, error } = useRequestForm(initial, (values) =>
    api.POST('/api/v1/tenants/{tenant}/machine-classes', {
      params: { path: { tenant } },
      body: classBody(values),
    }),
  );
  return (
    <Notice tone="warn">
      <strong>Machine class {name} does not exist</strong>
      <p>Choose another class in the form, or create this one on a provider of your own.</p>
      <form className={classes.shape} onSubmit={submit}>
        <NativeSelect label="Provider" data={providers} {...field('provider')} />
        <ClassShapeFields field={field} />
        <ActionButton type="submit" refused={refused} loading={isPending}>
          Create machine class
        </ActionButton>
      </form>
      {error !== null && <ProblemNotice error={error} />}
    </Notice>
  );
}
