/** The size of a worker pool: a fixed count, or the range of an autoscaled pool. */
import { Checkbox } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { Cluster } from '../../../api/clusters';
import { optionsQuery } from '../../../api/templates';
import type { Count } from '../../../ui/forms/count';
import { CountInput } from '../../../ui/forms/fields';
import type { Fields } from '../../../ui/forms/use-request-form';

export type Pool = Cluster['pools'][number];

export interface PoolSize {
  readonly isAutoscaled: boolean;
  readonly size: Count;
  readonly min: Count;
  readonly max: Count;
}

export const isFilledIn = ({ isAutoscaled, size, min, max }: PoolSize): boolean =>
  !(isAutoscaled ? [min, max] : [size]).includes('');

/** Null if the pool is unlimited. */
export const mostWorkers = ({ size, autoscale }: Pool): number | null => autoscale?.max ?? size;

/** An autoscaled pool has no size in the template, so its machines count. */
export const currentSize = ({ size, autoscale }: Pool, machines: number): number =>
  autoscale === undefined ? (size ?? machines) : Math.max(autoscale.min, machines);

export const initialSize = (size: number, range?: Pool['autoscale']): PoolSize => ({
  isAutoscaled: range !== undefined,
  size,
  ...(range ?? { min: 0, max: Math.max(size, 5) }),
});

export function PoolSizeFields({
  field,
  values,
  canAutoscale,
  fewest = 0,
}: Fields<PoolSize> & { canAutoscale: boolean; fewest?: number }) {
  const { data: options } = useQuery(optionsQuery);
  return (
    <>
      {canAutoscale && (
        <Checkbox
          label="Autoscale"
          description={`Add machines for pending pods, as far as your quota allows, and remove unneeded ones. ${options?.autoscalingNotice ?? ''}`}
          {...field('isAutoscaled')}
        />
      )}
      {values.isAutoscaled ? (
        <>
          <CountInput key="min" data-autofocus label="Minimum" {...field('min')} />
          <CountInput key="max" label="Maximum" {...field('max')} />
        </>
      ) : (
        <CountInput data-autofocus label="Workers" min={fewest} {...field('size')} />
      )}
    </>
  );
}
