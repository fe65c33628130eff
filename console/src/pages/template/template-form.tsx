/** Form for common template fields. The rest are edited as YAML. */
import { Button, NativeSelect, NumberInput, Radio, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { formatViolation, type Violation } from '../../api/problem';
import { classesQuery, optionsQuery } from '../../api/templates';
import { bytes, counted } from '../../ui/format';
import { BACKUP, BackupField } from './backup-field';
import { addWorkers, hasField, readField, workersIn, writeField, type Place } from './template-text';
import classes from './template.module.css';

interface TextProps {
  readonly tenant: string;
  readonly text: string;
  readonly setText: (text: string) => void;
}
interface FormProps extends TextProps {
  readonly violations: readonly Violation[];
}
interface FieldsProps extends TextProps {
  /** Returns the validation error for a field path. */
  readonly fault: (path: string) => string | undefined;
}

const NAME: Place = { kind: 'Cluster', path: ['name'] };
const TALOS: Place = { kind: 'Cluster', path: ['talos', 'version'] };
const KUBERNETES: Place = { kind: 'Cluster', path: ['kubernetes', 'version'] };
const SIZE: Place = { kind: 'ControlPlane', path: ['managed', 'size'] };
const MANAGED: Place = { kind: 'ControlPlane', path: ['managed'] };

const faultIn =
  (violations: readonly Violation[]) =>
  (path: string): string | undefined => {
    const found = violations.find((one) => one.path.startsWith(path));
    return found && formatViolation(found);
  };

export function TemplateForm({ tenant, text, setText, violations }: FormProps) {
  const { data: options } = useQuery(optionsQuery);
  const read = (place: Place): string => readField(text, place) ?? '';
  const write = (place: Place) => (value: string | number) => setText(writeField(text, place, value));
  const fault = faultIn(violations);
  const talos = read(TALOS);
  const releases = (options?.talosVersions ?? []).map(({ version }) => `v${version}`).reverse();
  const minors = options?.talosVersions.find(({ version }) => `v${version}` === talos)?.kubernetes;
  return (
    <div className={classes.form}>
      <TextInput
        label="Name"
        value={read(NAME)}
        onChange={(event) => write(NAME)(event.currentTarget.value)}
        error={fault('Cluster.name')}
        required
      />
      <div className={classes.pair}>
        <NativeSelect
          label="Talos"
          value={talos}
          data={releases.includes(talos) ? releases : [talos, ...releases]}
          onChange={(event) => write(TALOS)(event.currentTarget.value)}
          error={fault('Cluster.talos')}
        />
        <TextInput
          label="Kubernetes"
          description={minors && `This Talos version supports ${minors.min} to ${minors.max}`}
          inputWrapperOrder={['label', 'input', 'description', 'error']}
          value={read(KUBERNETES)}
          onChange={(event) => write(KUBERNETES)(event.currentTarget.value)}
          error={fault('Cluster.kubernetes')}
        />
      </div>
      {readField(text, BACKUP) !== undefined && (
        <BackupField
          tenant={tenant}
          text={text}
          setText={setText}
          error={fault('ControlPlane.bootstrapSpec')}
        />
      )}
      <MachineFields tenant={tenant} text={text} setText={setText} violations={violations} />
    </div>
  );
}

/** Machine counts and sizes, shared by the create and config pages. */
export function MachineFields({ tenant, text, setText, violations }: FormProps) {
  const { data: options } = useQuery(optionsQuery);
  const fault = faultIn(violations);
  return (
    <>
      {hasField(text, MANAGED) ? (
        <Sizes
          sizes={options?.sizes ?? []}
          value={readField(text, SIZE) ?? ''}
          choose={(size) => setText(writeField(text, SIZE, size))}
          error={fault('ControlPlane.managed')}
        />
      ) : (
        <fieldset className={classes.sets}>
          <legend>Control plane</legend>
          <OwnSet
            tenant={tenant}
            text={text}
            setText={setText}
            set={{ kind: 'ControlPlane' }}
            name="the control plane"
            fault={fault}
          />
          <p className="q-dim">Use 1, 3 or 5 machines. An even number adds no fault tolerance.</p>
        </fieldset>
      )}
      <Workers tenant={tenant} text={text} setText={setText} fault={fault} />
    </>
  );
}

function Sizes({
  sizes,
  value,
  choose,
  error,
}: {
  sizes: Schemas['Options']['sizes'];
  value: string;
  choose: (value: string) => void;
  error: string | undefined;
}) {
  return (
    <Radio.Group label="Managed control plane size" value={value} onChange={choose} error={error}>
      <div className={classes.sizes}>
        {sizes.map(({ name, machines, cpus, memoryBytes }) => (
          <Radio.Card key={name} value={name} className={classes.size}>
            <strong>{name}</strong>
            <span>{counted(machines, 'machine')}</span>
            <span className="q-dim">
              {cpus} CPU, {bytes(memoryBytes)}
            </span>
          </Radio.Card>
        ))}
      </div>
    </Radio.Group>
  );
}

function Workers({ tenant, text, setText, fault }: FieldsProps) {
  const { data } = useQuery(classesQuery(tenant));
  const sets = workersIn(text);
  const add = (): void =>
    setText(addWorkers(text, `pool-${sets.length + 1}`, data?.items[0]?.name ?? 'small'));
  return (
    <fieldset className={classes.sets}>
      <legend>Workers</legend>
      {sets.length === 0 && <p className="q-dim">No workers. You can add them later.</p>}
      {sets.map((index) => {
        const set = { kind: 'Workers', index } as const;
        const name = readField(text, { ...set, path: ['name'] }) ?? 'workers';
        return (
          <OwnSet
            key={index}
            tenant={tenant}
            text={text}
            setText={setText}
            set={set}
            name={name}
            fault={fault}
          />
        );
      })}
      <Button variant="default" size="xs" onClick={add}>
        Add workers
      </Button>
    </fieldset>
  );
}

/** A set of tenant machines, selected by class and count or by ID. */
function OwnSet({
  tenant,
  text,
  setText,
  set,
  name,
  fault,
}: FieldsProps & { set: Omit<Place, 'path'>; name: string }) {
  const { data } = useQuery(classesQuery(tenant));
  const known = (data?.items ?? []).map((one) => one.name);
  const className: Place = { ...set, path: ['machineClass', 'name'] };
  const size: Place = { ...set, path: ['machineClass', 'size'] };
  const chosen = readField(text, className);
  if (chosen === undefined) {
    return <p>Machines for {name} are listed by ID. Edit them in the template.</p>;
  }
  const document = set.kind === 'Workers' ? `Workers[${name}]` : set.kind;
  return (
    <div className={classes.pair}>
      <NativeSelect
        label={set.kind === 'Workers' ? `Machine class for ${name}` : 'Machine class'}
        value={chosen}
        data={known.includes(chosen) ? known : [chosen, ...known]}
        onChange={(event) => setText(writeField(text, className, event.currentTarget.value))}
        error={fault(`${document}.machineClass.name`)}
      />
      <NumberInput
        label="Machines"
        min={0}
        value={Number(readField(text, size) ?? 0)}
        onChange={(value) => setText(writeField(text, size, value))}
        error={fault(`${document}.machineClass.size`)}
      />
    </div>
  );
}
