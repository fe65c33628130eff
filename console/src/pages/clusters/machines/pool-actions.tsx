/** Adds, scales and removes worker pools. Each edits the cluster's template. */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { TextInput } from '@mantine/core';
import { api } from '../../../api/client';
import { rowsSoFar } from '../../../api/paging';
import { useMay, useOptimisticRefusals } from '../../../api/permissions';
import { classesQuery, consentTo, type Preview } from '../../../api/templates';
import { ReadState } from '../../../ui/known';
import { ActionButton } from '../../../ui/forms/action-button';
import { ConfirmDialog, ConfirmButton } from '../../../ui/forms/confirm-dialog';
import { Empty } from '../../../ui/page';
import {
  ClassSelect,
  useClassHint,
  useHasUnlistedClasses,
  defaultClassOf,
} from '../../machines/machine-classes';
import { EditPool } from '../../templates/settings/edit-pool';
import { UndoNotice } from '../../templates/undo-notice';
import { useCluster } from '../cluster-context';
import { PoolPreview, type ChangeQuery } from './pool-preview';
import { currentSize, initialSize, isFilledIn, PoolSizeFields, type Pool, type PoolSize } from './pool-size';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';

function useScaleRefusal(): string | undefined {
  const { tenant, found } = useCluster();
  return (
    useOptimisticRefusals(tenant)('cluster', 'scale') ??
    (found.state === 'Deleting' ? 'The cluster is being deleted' : undefined)
  );
}

export function AddPool({ taken }: { taken: readonly string[] }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <ActionButton
        look="section"
        refused={useScaleRefusal()}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        Add workers…
      </ActionButton>
      {isOpen && <AddPoolDialog taken={taken} close={() => setOpen(false)} />}
    </>
  );
}

function AddPoolDialog({ taken, close }: { taken: readonly string[]; close: () => void }) {
  const { tenant, cluster, found } = useCluster();
  const hasUnlisted = useHasUnlistedClasses();
  const mayList = useMay(tenant, 'machine-class', 'list');
  const classes = useQuery({ ...classesQuery(tenant), enabled: mayList, staleTime: 0 });
  const { data } = classes;
  const hint = useClassHint();
  const name = taken.includes('workers') ? `workers-${taken.length + 1}` : 'workers';
  const none =
    data?.items.length === 0 && !hasUnlisted ? (
      <Empty title="No machine classes" command={hint.command}>
        {hint.text}
      </Empty>
    ) : undefined;
  return (
    <ConfirmDialog
      title="Add workers"
      label="Add"
      initial={{ name, machineClass: defaultClassOf(rowsSoFar(data))?.name ?? '', ...initialSize(2) }}
      instead={mayList && data === undefined ? <ReadState of={classes} rows={3} /> : none}
      act={({ values: { isAutoscaled, size, min, max, ...pool } }) =>
        api.POST(`${PATH}:add-pool`, {
          params: { path: { tenant, cluster } },
          body: {
            ...pool,
            ...(isAutoscaled
              ? { autoscale: { min: Number(min), max: Number(max) } }
              : { size: Number(size) }),
          },
        })
      }
      close={close}
    >
      {({ field, values }) => (
        <>
          <TextInput data-autofocus required label="Pool name" {...field('name')} />
          <ClassSelect label="Machine class" classes={rowsSoFar(data)} {...field('machineClass')} />
          <PoolSizeFields field={field} values={values} canAutoscale={found.managed} fewest={1} />
          <UndoNotice />
        </>
      )}
    </ConfirmDialog>
  );
}

export function PoolActions({ pool, running }: { pool: Pool; running: number }) {
  const { name, autoscale, machineClass } = pool;
  const machines = currentSize(pool, running);
  const { tenant, cluster, found } = useCluster();
  const refused = useScaleRefusal();
  const path = { tenant, cluster };
  const [preview, setPreview] = useState<Preview>();
  const scale = ({ isAutoscaled, size, min, max }: PoolSize, query: ChangeQuery) =>
    api.POST(`${PATH}:scale`, {
      params: { path, query },
      body: isAutoscaled
        ? { autoscale: { [name]: { min: Number(min), max: Number(max) } } }
        : { machines: { [name]: Number(size) }, ...(autoscale && { autoscale: { [name]: null } }) },
    });
  const remove = (query: ChangeQuery) =>
    api.POST(`${PATH}:remove-pool`, { params: { path, query }, body: { name } });
  const consent = preview === undefined ? {} : consentTo(preview);
  return (
    <>
      <ConfirmButton
        look="row"
        refused={refused}
        title={`Scale ${name}`}
        label="Scale"
        initial={initialSize(machines, autoscale)}
        isDanger={preview?.consequences.some(({ destructive }) => destructive) === true}
        act={({ values }) => scale(values, consent)}
      >
        {({ field, values }) => (
          <>
            <PoolSizeFields
              field={field}
              values={values}
              canAutoscale={found.managed && machineClass !== null}
            />
            {isFilledIn(values) && (
              <PoolPreview input={values} send={(query) => scale(values, query)} onShown={setPreview} />
            )}
            <UndoNotice />
          </>
        )}
      </ConfirmButton>
      <EditPool name={name} refused={refused} />
      <ConfirmButton
        look="row"
        text="Remove…"
        refused={refused}
        title={`Remove pool ${name}`}
        label="Remove pool"
        isDanger
        name={name}
        act={() => remove(consent)}
      >
        <PoolPreview input={name} send={remove} onShown={setPreview} />
        <UndoNotice />
      </ConfirmButton>
    </>
  );
}
