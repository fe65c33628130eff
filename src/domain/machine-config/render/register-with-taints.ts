import type { Taint } from '../../kubernetes/labels-and-taints';
import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';
import { itemsIn, mapIn } from '../validate/field-rule';

/** Leaves out the keys that a patch registers already, because Kubernetes refuses a Node with one taint twice. */
export function withTaints(documents: ConfigMap[], taints: readonly Taint[] = []): ConfigMap[] {
  const patched = itemsIn(
    valueAt(documents.find(isV1Alpha1) ?? {}, 'machine.kubelet.extraConfig.registerWithTaints'),
  );
  const registerWithTaints = taints
    .filter(({ key }) => !patched.some((one) => mapIn(one)['key'] === key))
    .map((taint) => ({ ...taint }));
  return registerWithTaints.length === 0
    ? documents
    : mergeDocuments(documents, [{ machine: { kubelet: { extraConfig: { registerWithTaints } } } }]);
}
