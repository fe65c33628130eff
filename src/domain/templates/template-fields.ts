/** The fields of the cluster template format: Omni's, plus `managed` on the control plane. Everything else is refused. */
import type { Known } from '../yaml/fields';
import { FEATURE_NAMES, keyOfFeature } from './feature-table';
import { POOL_ROWS } from './pool-table';

const METADATA = ['labels', 'annotations'];
const CONTENT = ['patches', 'systemExtensions', 'kernelArgs'];
const STRATEGY_HINT = 'A control plane always changes one machine at a time; only Workers have this field.';

export const KINDS = ['Cluster', 'ControlPlane', 'Workers', 'Machine'] as const;
export type TemplateKind = (typeof KINDS)[number];

const KUBERNETES_HINT =
  'Template documents are not Kubernetes objects: put fields at the top level, next to kind.';
const KUBERNETES_HINTS = { apiVersion: KUBERNETES_HINT, metadata: KUBERNETES_HINT, spec: KUBERNETES_HINT };
const LOCK_HINT = 'Set locked in the Machine document of a worker.';

export const CLUSTER_FIELDS: Known = {
  keys: [
    'kind',
    'name',
    ...METADATA,
    'kubernetes',
    'talos',
    'ttl',
    'features',
    'upgradeOrder',
    'maintenanceWindow',
    ...CONTENT,
  ],
  hints: {
    ...KUBERNETES_HINTS,
    locked: LOCK_HINT,
    managed: 'Move managed to the ControlPlane document.',
    expiresAt: 'Use ttl, with a duration such as 4h.',
    Kind: 'Keys are case-sensitive: use kind.',
  },
};

export const CONTROL_PLANE_FIELDS: Known = {
  keys: [
    'kind',
    ...METADATA,
    'managed',
    'machines',
    'machineClass',
    ...CONTENT,
    'bootstrapSpec',
    'upgradeStrategy',
  ],
  hints: {
    ...KUBERNETES_HINTS,
    name: 'Remove it; the control plane cannot be named.',
    updateStrategy: STRATEGY_HINT,
    deleteStrategy: STRATEGY_HINT,
    size: 'Indent size so that it is inside machineClass or managed.',
    locked: LOCK_HINT,
  },
};

export const WORKERS_FIELDS: Known = {
  keys: [
    'kind',
    'name',
    ...METADATA,
    'machines',
    'machineClass',
    ...CONTENT,
    ...POOL_ROWS.map(({ key }) => key),
  ],
  hints: {
    ...KUBERNETES_HINTS,
    bootstrapSpec: 'Move bootstrapSpec to the ControlPlane document.',
    size: 'Indent size so that it is inside machineClass.',
    managed: 'Only the control plane can be managed; workers are your own machines.',
    locked: LOCK_HINT,
  },
};

export const MACHINE_FIELDS: Known = {
  keys: ['kind', 'name', ...METADATA, 'locked', 'install', ...CONTENT],
  hints: KUBERNETES_HINTS,
};

export const MANAGED_FIELDS: Known = {
  keys: ['enabled', 'provider', 'size'],
  hints: { enable: 'Did you mean managed.enabled?', tier: 'Use managed.size.' },
};

export const FEATURE_FIELDS: Known = { keys: [...FEATURE_NAMES.map(keyOfFeature), 'managedControlPlanes'] };

export const WINDOW_FIELDS: Known = { keys: ['days', 'start', 'timeZone', 'duration', 'excludedDates'] };

export const PATCH_FIELDS: Known = { keys: ['name', 'idOverride', ...METADATA, 'file', 'inline'] };
