import { NativeSelect } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../../api/paging';
import { providersQuery } from '../../api/tenant';
import { Search } from '../../ui/lists/search';
import type { UrlState } from '../../ui/use-url-state';
import classes from './machine-filter.module.css';

export const MACHINE_FILTERS = ['search', 'free', 'contact', 'provider'] as const;
type Filter = (typeof MACHINE_FILTERS)[number];

const CHOICES = {
  free: [
    { value: '', label: 'Allocation: any' },
    { value: 'true', label: 'Available' },
    { value: 'false', label: 'In a cluster' },
  ],
  contact: [
    { value: '', label: 'Status: any' },
    ...['configured', 'maintenance', 'unreachable', 'foreign'].map((value) => ({ value, label: value })),
  ],
};

export function MachineFilter({
  tenant,
  chosen,
  choose,
}: {
  tenant: string;
  chosen: UrlState<Filter>;
  choose: (change: Partial<Record<Filter, string>>) => void;
}) {
  const { data: providers } = useInfiniteQuery(providersQuery(tenant));
  const names = rowsSoFar(providers).map(({ name }) => ({ value: name, label: name }));
  const selects = [
    { field: 'free', label: 'Allocation', data: CHOICES.free },
    { field: 'contact', label: 'Status', data: CHOICES.contact },
    { field: 'provider', label: 'Provider', data: [{ value: '', label: 'Provider: any' }, ...names] },
  ] as const;
  return (
    <div className={classes.filter} role="search">
      <Search
        label="Hostname or ID"
        placeholder="Hostname or ID"
        text={chosen.search ?? ''}
        set={(search) => choose({ search })}
      />
      {selects.map(({ field, label, data }) => (
        <NativeSelect
          key={field}
          aria-label={label}
          value={chosen[field] ?? ''}
          onChange={(event) => choose({ [field]: event.currentTarget.value })}
          data={data}
        />
      ))}
    </div>
  );
}
