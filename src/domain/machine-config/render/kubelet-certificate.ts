/**
 * A kubelet that is told to request its serving certificate makes none of its own. On a hidden machine it cannot make
 * the request either, and Talos then cannot read the statuses of the control plane's pods.
 */
import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';

const SETTINGS = [
  ['extraArgs', 'rotate-server-certificates'],
  ['extraConfig', 'serverTLSBootstrap'],
] as const;

export const mayRequestServingCertificate = (patch: string): boolean =>
  SETTINGS.some(([, name]) => patch.includes(name));

export function withoutServingRequest(documents: ConfigMap[]): ConfigMap[] {
  const main = documents.find(isV1Alpha1) ?? {};
  const found = SETTINGS.filter(
    ([section, name]) => valueAt(main, `machine.kubelet.${section}.${name}`) !== undefined,
  );
  return mergeDocuments(
    documents,
    found.map(([section, name]) => ({
      machine: { kubelet: { [section]: { [name]: { $patch: 'delete' } } } },
    })),
  );
}
