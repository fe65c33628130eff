/** The pod and Service subnets of a config, with Talos's defaults. */
import { isV1Alpha1, valueAt, type ConfigMap } from './config-document';
import { isGiven, itemsIn, mapIn, textIn } from './validate/field-rule';

export type Subnets = Readonly<Record<'podSubnets' | 'serviceSubnets', string[]>>;

/** Reads `cluster.network` or a KubeNetworkConfig. */
export const subnetsOf = ({ podSubnets, serviceSubnets }: ConfigMap): Subnets => ({
  podSubnets: isGiven(podSubnets) ? itemsIn(podSubnets).map(textIn) : ['10.244.0.0/16'],
  serviceSubnets: isGiven(serviceSubnets) ? itemsIn(serviceSubnets).map(textIn) : ['10.96.0.0/12'],
});

export const subnetsIn = (documents: readonly ConfigMap[]): Subnets =>
  subnetsOf(
    documents.find(({ kind }) => kind === 'KubeNetworkConfig') ??
      mapIn(valueAt(documents.find(isV1Alpha1) ?? {}, 'cluster.network')),
  );
