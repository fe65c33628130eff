import type { ObjectRef } from './read-manifest';

/** Kinds that other objects need at admission or at startup, each after the kinds that it needs itself. */
const PREREQUISITES: readonly string[] = [
  'Namespace',
  'CustomResourceDefinition',
  'PriorityClass',
  'RuntimeClass',
  'StorageClass',
  'IngressClass',
  'NetworkPolicy',
  'ResourceQuota',
  'LimitRange',
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'ClusterRole',
  'ClusterRoleBinding',
  'Role',
  'RoleBinding',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Service',
];

const rank = ({ kind }: ObjectRef): number =>
  PREREQUISITES.includes(kind) ? PREREQUISITES.indexOf(kind) : PREREQUISITES.length;

/** Prerequisites first; everything else keeps the order of the manifest. Delete in the reverse order. */
export const inApplyOrder = <T extends ObjectRef>(objects: readonly T[]): T[] =>
  [...objects].sort((a, b) => rank(a) - rank(b));
