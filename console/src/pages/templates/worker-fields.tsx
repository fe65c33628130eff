/** Form fields for machine sets that come from a machine class. */
import { Button, TagsInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { ChangeEvent } from 'react';
import { rowsSoFar } from '../../api/paging';
import { useMay } from '../../api/permissions';
import { classesQuery } from '../../api/templates';
import { PoolSizeFields, type PoolSize } from '../clusters/machines/pool-size';
import { labelsOf, pairsOf } from '../machines/labels';
import {
  ClassSelect,
  useClassHint,
  useHasUnlistedClasses,
  defaultClassOf,
} from '../machines/machine-classes';
import { Fold } from '../../ui/fold';
import type { Count } from '../../ui/forms/count';
import { readPoolSize, writePoolSize } from './pool-text';
import { describeTaints, readTaints } from './taints';
import {
  addWorkers,
  hasField,
  readField,
  readMap,
  removeWorkers,
  poolNames,
  writeField,
  writeValue,
  type Place,
} from './template-text';
import classes from './template.module.css';

interface FieldsProps {
  readonly tenant: string;
  readonly text: string;
  readonly setText: (text: string) => void;
  /** Returns the validation error for a field path. */
  readonly fault: (path: string) => string | undefined;
}

export function WorkerFields(props: FieldsProps) {
  const { tenant, text, setText } = props;
  const { data } = useQuery({ ...classesQuery(tenant), enabled: useMay(tenant, 'machine-class', 'list') });
  const hint = useClassHint();
  const unnamed = useHasUnlistedClasses() ? '' : undefined;
  const first = defaultClassOf(rowsSoFar(data))?.name ?? unnamed;
  const names = poolNames(text);
  const unused =
    ['workers', ...names.map((_, index) => `workers-${index + 2}`)].find((name) => !names.includes(name)) ??
    '';
  // Without a pool, the first row shows 0 workers, and editing it adds the pool.
  const empty = names.length === 0 && first !== undefined ? addWorkers(text, unused, first, 0) : undefined;
  return (
    <fieldset className={classes.sets}>
      <legend>Workers</legend>
      {(empty === undefined ? names : [unused]).map((name, index) => (
        <fieldset key={index} className={classes.sets}>
          <legend className={names.length > 1 ? undefined : 'q-hidden'}>Pool {name}</legend>
          <PoolFields {...props} text={empty ?? text} index={index} name={name} />
        </fieldset>
      ))}
      {names.length === 0 && (
        <p className="q-dim">
          Pods need at least one worker.{' '}
          {data !== undefined && first === undefined
            ? `You have no machine class for workers. ${hint.text}`
            : 'You can also add workers later.'}
        </p>
      )}
      {names.length > 0 && (
        <div className={classes.foot}>
          {first !== undefined && (
            <Button variant="default" size="xs" onClick={() => setText(addWorkers(text, unused, first, 2))}>
              Add a pool
            </Button>
          )}
          {names.map((name, index) => (
            <Button
              key={index}
              variant="subtle"
              size="xs"
              onClick={() => setText(removeWorkers(text, index))}
            >
              Remove pool {name}
            </Button>
          ))}
        </div>
      )}
    </fieldset>
  );
}

type PoolProps = FieldsProps & { readonly index: number; readonly name: string };

function PoolFields(props: PoolProps) {
  const { text, setText, fault, index, name } = props;
  const values = readPoolSize(text, index);
  const error = (path: string): string | undefined => fault(`Workers[${name}].machineClass.${path}`);
  const bind = (size: PoolSize) => (key: keyof PoolSize) =>
    key === 'isAutoscaled'
      ? {
          checked: size.isAutoscaled,
          onChange: ({ target }: ChangeEvent<HTMLInputElement>) =>
            setText(writePoolSize(text, index, { ...size, isAutoscaled: target.checked })),
        }
      : {
          value: size[key],
          onChange: (value: Count) => setText(writePoolSize(text, index, { ...size, [key]: value })),
          error: error(key === 'size' ? key : `autoscale.${key}`),
        };
  return (
    <>
      {values === undefined ? (
        <p>Edit the machines of {name} in the template.</p>
      ) : (
        <div className={classes.counts}>
          <PoolSizeFields
            values={values}
            field={bind(values)}
            canAutoscale={values.isAutoscaled || hasField(text, { kind: 'ControlPlane', path: ['managed'] })}
          />
          <ClassField {...props} set={{ kind: 'Workers', index }} error={error('name')} />
        </div>
      )}
      <Fold title="Node labels and taints">
        <NodeFields {...props} />
      </Fold>
    </>
  );
}

const NODE_FIELDS = [
  ['nodeLabels', 'Node labels', 'key=value', pairsOf, labelsOf],
  ['nodeTaints', 'Node taints', 'key=value:NoSchedule', describeTaints, readTaints],
] as const;

export function NodeFields({ text, setText, fault, index, name }: Omit<PoolProps, 'tenant'>) {
  return (
    <div className={classes.pair}>
      {NODE_FIELDS.map(([field, label, placeholder, describe, read]) => {
        const place: Place = { kind: 'Workers', index, path: [field] };
        const write = (pairs: string[]): void =>
          setText(writeValue(text, place, pairs.length === 0 ? undefined : read(pairs)));
        return (
          <TagsInput
            key={field}
            label={label}
            placeholder={placeholder}
            value={describe(readMap(text, place))}
            onChange={write}
            error={fault(`Workers[${name}].${field}`)}
          />
        );
      })}
    </div>
  );
}

/** Renders nothing for a set that lists its machines. */
export function ClassField({
  tenant,
  text,
  setText,
  set,
  error,
}: Omit<FieldsProps, 'fault'> & { set: Omit<Place, 'path'>; error: string | undefined }) {
  const { data } = useQuery({ ...classesQuery(tenant), enabled: useMay(tenant, 'machine-class', 'list') });
  const place: Place = { ...set, path: ['machineClass', 'name'] };
  const chosen = readField(text, place);
  return chosen === undefined ? null : (
    <ClassSelect
      label="Machine class"
      classes={rowsSoFar(data)}
      value={chosen}
      onChange={({ target }) => setText(writeField(text, place, target.value))}
      error={error}
    />
  );
}
