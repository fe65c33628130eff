/** Points the host cluster's Services at the active replica of the link role. They select the label that it moves. */
import { KubeConfig, KubernetesObjectApi, PatchStrategy, type V1Pod } from '@kubernetes/client-node';
import { drillMode } from '../../platform/drill-mode';

const SERVING_LABEL = 'quorate.dev/serving';
/** A placeholder for the client's unused positional arguments. */
const _ = undefined;

export class ServingLabel {
  private readonly api: KubernetesObjectApi;
  private readonly namespace: string;

  /** Uses KUBECONFIG or the pod's service account. */
  constructor(
    private readonly selector: string,
    private readonly podAddress: string,
  ) {
    const config = new KubeConfig();
    config.loadFromDefault();
    this.api = KubernetesObjectApi.makeApiClient(config);
    this.namespace = config.getContextObject(config.getCurrentContext())?.namespace ?? 'default';
  }

  /** Labels this pod, and no other. */
  async claim(): Promise<void> {
    drillMode.refuse('label a pod');
    const { items } = await this.api.list<V1Pod>('v1', 'Pod', this.namespace, _, _, _, _, this.selector);
    const isOwn = ({ status }: V1Pod): boolean => status?.podIP === this.podAddress;
    if (!items.some(isOwn)) {
      throw new Error(`no pod that matches LINK_POD_SELECTOR has the address ${this.podAddress}`);
    }
    const wrong = items.filter((pod) => isOwn(pod) !== (pod.metadata?.labels?.[SERVING_LABEL] === 'true'));
    await Promise.all(wrong.map((pod) => this.label(pod, isOwn(pod))));
  }

  private label({ metadata }: V1Pod, isServing: boolean): Promise<unknown> {
    const labels = { [SERVING_LABEL]: String(isServing) };
    const patch = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: metadata?.name ?? '', namespace: this.namespace, labels },
    };
    return this.api.patch(patch, _, _, _, _, PatchStrategy.MergePatch);
  }
}
