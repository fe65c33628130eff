/** Fits KubeSpan's packets into the machine's link. Larger ones are fragmented, and lost where fragments are dropped. */
import { identityOf, isV1Alpha1, valueAt, type ConfigMap } from '../machine-config/config-document';
import { mergeDocuments } from '../machine-config/merge/strategic-merge';

const WIREGUARD_OVERHEAD = 80;
/** Talos's default, which suits a link of 1500, and its minimum. */
const DEFAULT_MTU = 1420;
const MIN_MTU = 1280;

/** Sets the MTU wherever the config turns KubeSpan on, if the default is too large for a link with this MTU. */
export function withKubeSpanMtu(documents: ConfigMap[], linkMtu: number | undefined): ConfigMap[] {
  const mtu = Math.max(MIN_MTU, (linkMtu ?? Infinity) - WIREGUARD_OVERHEAD);
  if (mtu >= DEFAULT_MTU) {
    return documents;
  }
  return valueAt(documents.find(isV1Alpha1) ?? {}, 'machine.network.kubespan.enabled') === true
    ? mergeDocuments(documents, [{ machine: { network: { kubespan: { mtu } } } }])
    : documents.map((one) => (identityOf(one).kind === 'KubeSpanConfig' ? { ...one, mtu } : one));
}
