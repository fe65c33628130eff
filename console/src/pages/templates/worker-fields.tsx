/** Form fields for machine sets that come from a machine class. */
import { Button, NumberInput, TagsInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Fragment } from 'react';
import { rowsOf } from '../../api/paging';
import { classesQuery } from '../../api/templates';
import { labelsOf, pairsOf } from '../machines/labels';
import { ClassSelect, useClassHint, defaultClassOf } from '../machines/machine-classes';
import {
  addWorkers,
  readField,
  readMap,
  removeWorkers,
  workersIn,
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
  const { data } = useQuery(classesQuery(tenant));
  const hint = useClassHint();
  const first = defaultClassOf(rowsOf(data))?.name;
  const names = workersIn(text).map(
    (index) => readField(text, { kind: 'Workers', index, path: ['name'] }) ?? 'workers',
  );
  const unused =
    ['workers', ...names.map((_, index) => `workers-${index + 2}`)].find((name) => !names.includes(name)) ??
    '';
  // Without a pool, the first row shows 0 workers, and editing it adds the pool.
  const empty = names.length === 0 && first !== undefined ? addWorkers(text, unused, first, 0) : undefined;
  return (
    <fieldset className={classes.sets}>
      <legend>Workers</legend>
      {(empty === undefined ? names : [unused]).map((name, index) => (
        <Fragment key={index}>
          <SetFields {...props} text={empty ?? text} set={{ kind: 'Workers', index }} name={name} />
          {empty === undefined && <NodeFields {...props} index={index} name={name} />}
        </Fragment>
      ))}
      {names.length === 0 && (
        <p className="q-dim">
          Pods need at least one worker.{' '}
          {data?.items.length === 0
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

const NODE_FIELDS = [
  ['nodeLabels', 'Node labels', 'key=value'],
  ['nodeTaints', 'Node taints', 'key=value:NoSchedule'],
] as const;

function NodeFields({ text, setText, fault, index, name }: FieldsProps & { index: number; name: string }) {
  const of = workersIn(text).length > 1 ? ` in ${name}` : '';
  return (
    <div className={classes.pair}>
      {NODE_FIELDS.map(([field, label, placeholder]) => {
        const place: Place = { kind: 'Workers', index, path: [field] };
        // A taint without a value may be typed as key:Effect.
        const write = (pairs: string[]): void =>
          setText(
            writeValue(
              text,
              place,
              pairs.length === 0
                ? undefined
                : labelsOf(pairs.map((pair) => pair.replace(/^([^=:]+):/, '$1='))),
            ),
          );
        return (
          <TagsInput
            key={field}
            label={`${label}${of}`}
            placeholder={placeholder}
            value={pairsOf(readMap(text, place))}
            onChange={write}
            error={fault(`Workers[${name}].${field}`)}
          />
        );
      })}
    </div>
  );
}

/** A set of tenant machines, selected by class and count or by ID. */
export function SetFields({
  tenant,
  text,
  setText,
  set,
  name,
  fault,
}: FieldsProps & { set: Omit<Place, 'path'>; name: string }) {
  const { data } = useQuery(classesQuery(tenant));
  const className: Place = { ...set, path: ['machineClass', 'name'] };
  const size: Place = { ...set, path: ['machineClass', 'size'] };
  const chosen = readField(text, className);
  if (chosen === undefined) {
    return <p>Machines for {name} are listed by ID. Edit them in the template.</p>;
  }
  const document = set.kind === 'Workers' ? `Workers[${name}]` : set.kind;
  const of = set.kind === 'Workers' && workersIn(text).length > 1 ? ` in ${name}` : '';
  return (
    <div className={classes.pair}>
      <NumberInput
        label={set.kind === 'Workers' ? `Number of workers${of}` : 'Machines'}
        min={0}
        allowDecimal={false}
        value={Number(readField(text, size) ?? 0)}
        onChange={(value) => setText(writeField(text, size, Number(value)))}
        error={fault(`${document}.machineClass.size`)}
      />
      <ClassSelect
        label={`Machine class${of}`}
        classes={data?.items ?? []}
        value={chosen}
        onChange={({ target }) => setText(writeField(text, className, target.value))}
        error={fault(`${document}.machineClass.name`)}
      />
    </div>
  );
}
