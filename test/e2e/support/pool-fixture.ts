/** The pool `web` of the cluster `shop`, whose three pods have a disruption budget. */
import { setTimeout as sleep } from 'node:timers/promises';
import { cluster, eventually, installation, nodes, sh, startShop } from './autoscaling-fixture';
import type { CloudMachine } from './installation';

const WORKLOAD = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: web }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: 2, selector: { matchLabels: { app: web } } }
`;

interface Item {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly unschedulable?: boolean };
  readonly status: { readonly conditions?: readonly { type: string; status: string }[] };
}

interface Counts {
  readonly nodes: number;
  readonly pods: number;
  readonly machines: number;
}

export const pool = (name: string, machineClass: string, size = 3, more = ''): string =>
  `---\nkind: Workers\nname: ${name}\nmachineClass: { name: ${machineClass}, size: ${size} }\ndrainTimeout: 30s\n${more}`;

/** The pool starts with the class `small`, and can change to `large`. */
export function startWeb(size: number): void {
  startShop(pool('web', 'small', size));
  beforeAll(async () => {
    await sh(
      'quorate offered-class create large --provider workers --cpus 4 --memory-gib 8 --default-quota 10 --accept-shared-network',
    );
    await runWorkload();
  });
}

export async function runWorkload(): Promise<void> {
  await sh('kubectl apply --validate=false -f workload', { workload: WORKLOAD });
  await eventually('three pods are ready', async () => expect((await count()).pods).toBe(3));
}

export const workers = (): Promise<readonly CloudMachine[]> => installation.cloudMachines('workers');
export const names = async (selector: string): Promise<string[]> =>
  (await nodes(selector)).map(({ metadata }) => metadata.name);
export const inPool = (name: string): Promise<string[]> => names(`quorate.dev/pool=${name}`);
export const sync = (pools: string, flags = '--wait'): Promise<string> =>
  sh(`quorate template sync -f shop --yes ${flags} 2>&1`, { shop: cluster('shop', pools) });

export async function count(): Promise<Counts> {
  const { items } = JSON.parse(await sh('kubectl get nodes,pods -o json 2>/dev/null')) as { items: Item[] };
  const serving = items.filter(
    ({ metadata, spec, status }) =>
      !metadata.deletionTimestamp &&
      !spec.unschedulable &&
      status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'),
  );
  const of = (kind: string): number => serving.filter((one) => one.kind === kind).length;
  return { nodes: of('Node'), pods: of('Pod'), machines: (await workers()).length };
}

/** Samples the cluster during `work`. It has no samples while the server, and so its gateway, is down. */
export async function extremesOf(work: () => Promise<unknown>): Promise<Counts> {
  const samples = [await count()];
  const over = new AbortController();
  const done = work().finally(() => over.abort());
  done.catch(() => undefined);
  while (!over.signal.aborted) {
    await count().then(
      (sample) => samples.push(sample),
      () => undefined,
    );
    await sleep(300);
  }
  await done;
  const all = (key: keyof Counts): number[] => samples.map((sample) => sample[key]);
  return {
    nodes: Math.min(...all('nodes')),
    pods: Math.min(...all('pods')),
    machines: Math.max(...all('machines')),
  };
}
