/** Form for common template fields. The rest are edited as YAML. */
import { NativeSelect, Radio, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../../api/paging';
import type { Schemas } from '../../api/client';
import type { Violation } from '../../api/problem';
import { optionsQuery } from '../../api/templates';
import { bytes, counted } from '../../ui/format';
import { countOf } from '../../ui/forms/count';
import { CountInput } from '../../ui/forms/fields';
import { BACKUP, BackupField } from './backup-field';
import { Fold } from '../../ui/fold';
import { labelsText } from '../machines/labels';
import { LABELS, LabelsField, LifetimeField, NETWORKS, NetworksField, TTL } from './settings/setting-fields';
import { hasField, minorName, readField, readList, readMap, writeField, type Place } from './template-text';
import { faultIn } from './use-preview';
import { ClassField, WorkerFields } from './worker-fields';
import classes from './template.module.css';
import { CONTROL_PLANE_COUNTS } from '../../../../src/domain/shared/display-labels';

interface TextProps {
  readonly tenant: string;
  readonly text: string;
  readonly setText: (text: string) => void;
}
interface FormProps extends TextProps {
  readonly violations: readonly Violation[];
}

const NAME: Place = { kind: 'Cluster', path: ['name'] };
const TALOS: Place = { kind: 'Cluster', path: ['talos', 'version'] };
const KUBERNETES: Place = { kind: 'Cluster', path: ['kubernetes', 'version'] };
const SIZE: Place = { kind: 'ControlPlane', path: ['managed', 'size'] };
const MANAGED: Place = { kind: 'ControlPlane', path: ['managed'] };
const COUNT: Place = { kind: 'ControlPlane', path: ['machineClass', 'size'] };

const isMinor = (name: string): boolean => /^v\d+\.\d+$/.test(name);

const choiceOf = (value: string): { value: string; label: string } => ({
  value,
  label: isMinor(value) ? `${value}, with automatic patches` : value,
});

export function TemplateForm({ onEnter, ...props }: FormProps & { onEnter: () => void }) {
  const { tenant, text, setText, violations } = props;
  const fault = faultIn(violations);
  return (
    <div className={classes.form}>
      <TextInput
        label="Name"
        value={readField(text, NAME) ?? ''}
        onChange={(event) => setText(writeField(text, NAME, event.currentTarget.value))}
        onKeyDown={({ key, nativeEvent }) => key === 'Enter' && !nativeEvent.isComposing && onEnter()}
        error={fault('Cluster.name')}
        required
      />
      {readField(text, BACKUP) !== undefined && (
        <BackupField
          tenant={tenant}
          text={text}
          setText={setText}
          error={fault('ControlPlane.bootstrapSpec')}
        />
      )}
      <ControlPlaneFields {...props} />
      <WorkerFields tenant={tenant} text={text} setText={setText} fault={fault} />
      <Fold
        title="Versions"
        note={describeVersions(readField(text, TALOS) ?? '', readField(text, KUBERNETES) ?? '')}
        opens={(fault('Cluster.talos') ?? fault('Cluster.kubernetes.version')) !== undefined}
      >
        <VersionFields {...props} />
      </Fold>
      <Fold title="Network access" note={readList(text, NETWORKS).join(', ') || 'All addresses'}>
        <NetworksField text={text} setText={setText} fault={fault} />
      </Fold>
      <Fold title="Cluster labels" note={labelsText(readMap(text, LABELS)) || 'None'}>
        <LabelsField text={text} setText={setText} fault={fault} />
      </Fold>
      <Fold title="Lifetime" note={readField(text, TTL) ?? 'Unlimited'}>
        <LifetimeField text={text} setText={setText} fault={fault} />
      </Fold>
    </div>
  );
}

const describeVersions = (talos: string, kubernetes: string): string =>
  `Talos ${talos} and Kubernetes ${kubernetes}${isMinor(talos) && isMinor(kubernetes) ? ', with automatic patches' : ''}`;

/** A managed control plane has fewer Talos releases, depending on its size, and a narrower range of Kubernetes versions. */
function offeredReleases(
  { talosVersions, sizes }: Schemas['Options'],
  text: string,
): Schemas['Options']['talosVersions'] {
  if (!hasField(text, MANAGED)) {
    return talosVersions;
  }
  const chosen = readField(text, SIZE);
  const size = sizes.find(({ name }) => name === chosen);
  return talosVersions.flatMap(({ version, managed }) =>
    managed === null || size?.talosVersions.includes(version) === false
      ? []
      : { version, managed, kubernetes: managed },
  );
}

/** Exact Talos releases are listed only for the chosen minor version. */
function VersionFields({ text, setText, violations }: FormProps) {
  const { data: options } = useQuery(optionsQuery);
  const fault = faultIn(violations);
  const talos = readField(text, TALOS) ?? '';
  const releases = options === undefined ? [] : offeredReleases(options, text).toReversed();
  const minors = [...new Set(releases.map(({ version }) => minorName(version)))];
  const exact = releases
    .map(({ version }) => `v${version}`)
    .filter((name) => minorName(name) === minorName(talos));
  const supported = releases.find(({ version }) =>
    [minorName(version), `v${version}`].includes(talos),
  )?.kubernetes;
  return (
    <div className={classes.pair}>
      <NativeSelect
        label="Talos"
        value={talos}
        data={[
          ...([...minors, ...exact].includes(talos) ? [] : [choiceOf(talos)]),
          { group: 'Recommended', items: minors.map(choiceOf) },
          { group: `Exact releases of ${minorName(talos)}`, items: exact.map(choiceOf) },
        ]}
        onChange={(event) => setText(writeField(text, TALOS, event.currentTarget.value))}
        error={fault('Cluster.talos')}
      />
      <TextInput
        label="Kubernetes"
        description={
          supported &&
          `With this Talos version, choose ${supported.min} to ${supported.max}. Add a patch number to turn automatic patches off.`
        }
        inputWrapperOrder={['label', 'input', 'description', 'error']}
        value={readField(text, KUBERNETES) ?? ''}
        onChange={(event) => setText(writeField(text, KUBERNETES, event.currentTarget.value))}
        error={fault('Cluster.kubernetes')}
      />
    </div>
  );
}

/** The size of a managed control plane, or the class and count of a self-hosted one. */
export function ControlPlaneFields({ tenant, text, setText, violations }: FormProps) {
  const { data: options } = useQuery(optionsQuery);
  const fault = faultIn(violations);
  if (hasField(text, MANAGED)) {
    return (
      <Sizes
        sizes={rowsSoFar(options?.sizes)}
        value={readField(text, SIZE) ?? ''}
        choose={(size) => setText(writeField(text, SIZE, size))}
        error={fault('ControlPlane.managed')}
      />
    );
  }
  return (
    <fieldset className={classes.sets}>
      <legend>Control plane</legend>
      {hasField(text, COUNT) ? (
        <div className={classes.pair}>
          <CountInput
            label="Machines"
            description={`${CONTROL_PLANE_COUNTS} An even number adds no fault tolerance.`}
            inputWrapperOrder={['label', 'input', 'description', 'error']}
            value={countOf(readField(text, COUNT) ?? '')}
            onChange={(value) => setText(writeField(text, COUNT, value))}
            error={fault('ControlPlane.machineClass.size')}
          />
          <ClassField
            tenant={tenant}
            text={text}
            setText={setText}
            set={{ kind: 'ControlPlane' }}
            error={fault('ControlPlane.machineClass.name')}
          />
        </div>
      ) : (
        <p>Edit the machines of the control plane in the template.</p>
      )}
    </fieldset>
  );
}

/** etcd needs a majority of its members. */
const toleranceOf = (machines: number): string =>
  machines < 3
    ? 'Reboots and failures stop the API'
    : `Survives the loss of ${counted(Math.floor((machines - 1) / 2), 'machine')}`;

function Sizes({
  sizes,
  value,
  choose,
  error,
}: {
  sizes: Readonly<Schemas['Options']['sizes']>;
  value: string;
  choose: (value: string) => void;
  error: string | undefined;
}) {
  // The arrow keys reach the other sizes.
  const tabStop = (sizes.find(({ name }) => name === value) ?? sizes[0])?.name;
  return (
    <Radio.Group label="Managed control plane size" value={value} onChange={choose} error={error}>
      <div className={classes.sizes}>
        {sizes.map(({ name, machines, cpus, memoryBytes, description, quota }) => (
          <Radio.Card key={name} value={name} className={classes.size} tabIndex={name === tabStop ? 0 : -1}>
            <strong>{name}</strong>
            <span>
              {description !== '' && `${description}: `}
              {counted(machines, 'machine')} with {cpus} CPU and {bytes(memoryBytes)}
            </span>
            {quota === 0 && <span className="q-dim">Not in your quota</span>}
            {name === value && <span className="q-dim">{toleranceOf(machines)}</span>}
          </Radio.Card>
        ))}
      </div>
    </Radio.Group>
  );
}
