import type { Finding } from './check-report';

export interface CheckNode {
  readonly name: string;
  readonly hasControlPlaneRole: boolean;
  readonly isReady: boolean;
  /** Neither cordoned nor tainted against ordinary pods. */
  readonly isSchedulable: boolean;
  readonly osImage: string;
}

const isSimulated = ({ osImage }: CheckNode): boolean => osImage.endsWith('(simulated)');

/**
 * Chooses the first and the last usable worker by name, which are in different pools if there are several.
 * @param controlPlane the Node names of the control-plane machines, because a tenant can remove a Node's role label.
 */
export function chooseWorkers(
  nodes: readonly CheckNode[],
  controlPlane: readonly string[],
): { readonly workers: readonly string[] } | Finding {
  const workers = nodes.filter((node) => !node.hasControlPlaneRole && !controlPlane.includes(node.name));
  const real = workers.filter((node) => !isSimulated(node));
  const ready = real.filter((node) => node.isReady);
  const names = ready.flatMap((node) => (node.isSchedulable ? [node.name] : [])).sort();
  if (names.length > 0) {
    return { workers: names.filter((_, at) => at === 0 || at === names.length - 1) };
  }
  if (real.length === 0 && workers.length > 0) {
    return {
      message: 'The check cannot run on simulated machines.',
      cause: 'The workers report that they are simulated, so they run no containers.',
    };
  }
  const message = 'The check cannot run, because the cluster has no Ready, schedulable worker.';
  if (ready.length > 0) {
    return { message, cause: 'Every Ready worker is cordoned or has a NoSchedule or NoExecute taint.' };
  }
  return {
    message,
    cause:
      workers.length === 0
        ? 'No worker has joined the cluster. Add one, or wait until it has joined.'
        : 'No worker is Ready. For the reason, run kubectl describe nodes.',
  };
}
