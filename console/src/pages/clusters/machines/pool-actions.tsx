/** Adds, scales and removes worker pools. Each edits the cluster's template. */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { TextInput } from '@mantine/core';
import { api } from '../../../api/client';
import { rowsOf } from '../../../api/paging';
import { useMay, useOptimisticRefusals } from '../../../api/permissions';
import { classesQuery } from '../../../api/templates';
import { counted } from '../../../ui/format';
import { ActionButton } from '../../../ui/forms/action-button';
import { ConfirmDialog, ConfirmButton } from '../../../ui/forms/confirm-dialog';
import { Empty, Loading } from '../../../ui/page';
import { ClassSelect, useClassHint, defaultClassOf } from '../../machines/machine-classes';
import { EditPool } from '../../templates/settings/edit-pool';
import { UndoNotice } from '../../templates/undo-notice';
import { useCluster } from '../cluster-context';
import { currentSize, initialSize, PoolSizeFields, type Pool, type PoolSize } from './pool-size';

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
  // A token for single clusters cannot list the classes, but can name one.
  const mayList = useMay(tenant, 'machine-class', 'list');
  const { data, isLoading } = useQuery({ ...classesQuery(tenant), enabled: mayList, staleTime: 0 });
  const hint = useClassHint();
  const name = taken.includes('workers') ? `workers-${taken.length + 1}` : 'workers';
  const none =
    data?.items.length === 0 ? (
      <Empty title="No machine classes" command={hint.command}>
        {hint.text}
      </Empty>
    ) : undefined;
  return (
    <ConfirmDialog
      title="Add workers"
      label="Add"
      initial={{ name, machineClass: defaultClassOf(rowsOf(data))?.name ?? '', ...initialSize(2) }}
      instead={isLoading ? <Loading rows={3} /> : none}
      act={({ values: { isAutoscaled, size, min, max, ...pool } }) =>
        api.POST(`${PATH}:add-pool`, {
          params: { path: { tenant, cluster } },
          body: { ...pool, ...(isAutoscaled ? { autoscale: { min, max } } : { size }) },
        })
      }
      close={close}
    >
      {({ field, values }) => (
        <>
          <TextInput data-autofocus required label="Pool name" {...field('name')} />
          {data === undefined ? (
            <TextInput required label="Machine class" {...field('machineClass')} />
          ) : (
            <ClassSelect label="Machine class" classes={data.items} {...field('machineClass')} />
          )}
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
  const params = { path: { tenant, cluster } };
  const removed = ({ isAutoscaled, size, max }: PoolSize): number => machines - (isAutoscaled ? max : size);
  const bodyOf = ({ isAutoscaled, size, min, max }: PoolSize) =>
    isAutoscaled
      ? { autoscale: { [name]: { min, max } } }
      : { machines: { [name]: size }, ...(autoscale && { autoscale: { [name]: null } }) };
  const loss = (count: number) => (
    <p>This drains and wipes {counted(count, 'worker')}. Data on local disks is lost.</p>
  );
  return (
    <>
      <ConfirmButton
        look="row"
        refused={refused}
        title={`Scale ${name}`}
        label="Scale"
        initial={initialSize(machines, autoscale)}
        isDanger={(values) => removed(values) > 0}
        act={({ values }) => api.POST(`${PATH}:scale`, { params, body: bodyOf(values) })}
      >
        {({ field, values }) => (
          <>
            <PoolSizeFields
              field={field}
              values={values}
              canAutoscale={found.managed && machineClass !== null}
            />
            {removed(values) > 0 && loss(removed(values))}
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
        act={() => api.POST(`${PATH}:remove-pool`, { params, body: { name } })}
      >
        {loss(machines)}
        <UndoNotice />
      </ConfirmButton>
    </>
  );
}
