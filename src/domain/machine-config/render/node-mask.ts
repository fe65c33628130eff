/**
 * From 1.14, Talos passes the node mask flag of each IP family to the controller manager, which exits if it also gets
 * `node-cidr-mask-size`. The family's flag means the same, and replaces Talos's value.
 */
import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';
import { subnetsIn } from '../subnets';

const FLAG = 'node-cidr-mask-size';

export const maySetNodeMask = (patch: string): boolean => /node-cidr-mask-size(?!-)/.test(patch);

/** Flags that fail on every Talos stay as they are, for validation to report. */
export function withFamilyNodeMask(documents: ConfigMap[]): ConfigMap[] {
  const [subnet = '', ...others] = subnetsIn(documents).podSubnets;
  const family = `${FLAG}-ipv${subnet.includes(':') ? 6 : 4}`;
  const patches = documents.flatMap((document): ConfigMap[] => {
    const { apiVersion = '', kind = '' } = document;
    const at = isV1Alpha1(document) ? 'cluster.controllerManager.extraArgs' : 'extraArgs';
    const size = valueAt(document, `${at}.${FLAG}`);
    if (size === undefined || others.length > 0 || valueAt(document, `${at}.${family}`) !== undefined) {
      return [];
    }
    const extraArgs = { [FLAG]: { $patch: 'delete' }, [family]: size };
    if (isV1Alpha1(document)) {
      return [{ cluster: { controllerManager: { extraArgs } } }];
    }
    return kind === 'KubeControllerManagerConfig' ? [{ apiVersion, kind, extraArgs }] : [];
  });
  return mergeDocuments(documents, patches);
}
