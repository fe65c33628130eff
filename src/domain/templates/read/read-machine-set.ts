/** Reads ControlPlane and Workers documents. */
import { CONTROL_PLANE_SET, type MachineSetSpec, type MachineSource } from '../../clusters/cluster-spec';
import { openFields, type Fields, type Spot } from '../../yaml/fields';
import { readName } from './read-cluster';
import { readMachineSource } from './read-machine-source';
import { readMetadata } from './read-metadata';
import { readManaged } from './read-managed';
import { readOverrides } from './read-overrides';
import { readPatches } from './read-patches';
import { readStrategy } from './read-strategy';
import { readPoolSettings } from '../pool-table';
import type { TemplateContext } from '../template-context';
import { CONTROL_PLANE_FIELDS, WORKERS_FIELDS } from '../template-fields';

const NO_MACHINES: MachineSource = { kind: 'machines', machineIds: [] };

export function readControlPlane(spot: Spot, context: TemplateContext): MachineSetSpec | undefined {
  const fields = openFields(spot, CONTROL_PLANE_FIELDS, context.report);
  if (fields === undefined) {
    return undefined;
  }
  const source = readManaged(fields, context.sizes) ?? readMachineSource(fields);
  if (source === undefined) {
    const reason = 'The control plane has no machines.';
    const remedy = 'Set managed: {enabled: true, size: xs}, machines or machineClass.';
    fields.report.refuse(fields.at, { path: fields.path, code: 'CONTROL_PLANE_EMPTY', reason, remedy });
  }
  const upgradeStrategy = readStrategy(fields, 'upgradeStrategy');
  if (upgradeStrategy !== undefined && upgradeStrategy.maxParallelism > 1) {
    const reason = 'Control-plane machines are upgraded one at a time, regardless of maxParallelism.';
    fields.warn(
      'upgradeStrategy',
      'CONTROL_PLANE_ONE_AT_A_TIME',
      reason,
      'Remove upgradeStrategy or set maxParallelism to 1.',
    );
  }
  const bootstrapSpec = readBootstrapSpec(fields);
  return {
    name: CONTROL_PLANE_SET,
    role: 'control-plane',
    source: source ?? NO_MACHINES,
    ...readCommon(fields, 'control-plane', context),
    ...(upgradeStrategy && { upgradeStrategy }),
    ...(bootstrapSpec && { bootstrapSpec }),
  };
}

export function readWorkers(spot: Spot, context: TemplateContext): MachineSetSpec | undefined {
  const fields = openFields(spot, WORKERS_FIELDS, context.report);
  if (fields === undefined) {
    return undefined;
  }
  const name = fields.has('name') ? readName(fields, '') : 'workers';
  if (name === CONTROL_PLANE_SET) {
    const reason = `The name "${CONTROL_PLANE_SET}" is reserved for the control plane.`;
    fields.refuse('name', 'NAME_RESERVED', reason, 'Choose another name for the worker set.');
  }
  return {
    name: name ?? '',
    role: 'worker',
    source: readMachineSource(fields) ?? NO_MACHINES,
    ...readCommon(fields, 'worker', context),
    ...readPoolSettings(fields),
  };
}

type Common = Pick<MachineSetSpec, 'patches' | 'labels' | 'annotations' | 'systemExtensions' | 'kernelArgs'>;

function readCommon(fields: Fields, role: MachineSetSpec['role'], context: TemplateContext): Common {
  const overrides = readOverrides(fields);
  if (overrides.kernelArgs !== undefined && fields.has('machineClass')) {
    const reason = 'kernelArgs cannot be used together with machineClass.';
    fields.refuse(
      'kernelArgs',
      'KERNEL_ARGS_WITH_CLASS',
      reason,
      'List the machines instead, or remove kernelArgs and boot them from an image with these arguments.',
    );
  }
  return { ...readMetadata(fields), ...overrides, patches: readPatches(fields, role, context) };
}

function readBootstrapSpec(fields: Fields): MachineSetSpec['bootstrapSpec'] {
  const spot = fields.get('bootstrapSpec');
  const bootstrap = spot && openFields(spot, { keys: ['clusterUUID', 'snapshot'] }, fields.report);
  if (bootstrap === undefined) {
    return undefined;
  }
  const clusterUUID = readFilled(
    bootstrap,
    'clusterUUID',
    "Specify the UUID of the backup's source cluster.",
  );
  const snapshot = readFilled(bootstrap, 'snapshot', 'Specify the snapshot name.');
  return clusterUUID !== undefined && snapshot !== undefined ? { clusterUUID, snapshot } : undefined;
}

function readFilled(fields: Fields, key: string, remedy: string): string | undefined {
  const text = fields.require(key, remedy) && fields.text(key);
  if (text !== undefined && text.trim() === '') {
    fields.refuse(key, 'REQUIRED', 'This field must not be empty.', remedy);
  }
  return text;
}
