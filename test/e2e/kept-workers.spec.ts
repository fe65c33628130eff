/** A tenant's commands that must keep a worker in service, with the simulated Kubernetes API. The tests run in order. */
import type { ClusterMachine } from '../../src/cli/api/api-types';
import { guardedPod } from '../support/guarded-pod';
import { Installation, READY_MS, until } from './support/installation';
import { shell, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

let installation: Installation;
let first: string[];

const template = (size: number, check: string): string => `kind: Cluster
name: shop
talos: { version: v1.13.7 }
kubernetes:
  version: v1.34.3
  healthchecks:
    - name: replicas
      interval: 5s
      job:
        apiVersion: batch/v1
        kind: Job
        spec: { template: { spec: { restartPolicy: Never, containers: [{ name: check, image: check, command: ['${check}'] }] } } }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
name: db
machineClass: { name: disk, size: ${size} }
`;

const claimedVolume = (node: string): string => `apiVersion: v1
kind: PersistentVolume
metadata: { name: orders }
spec:
  local: { path: /var/mnt/data/orders }
  claimRef: { namespace: default, name: orders }
  nodeAffinity:
    required:
      nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${node}] }] }]
`;

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const sync = (size: number, check: string, flags: string): Promise<string> =>
  sh(`quorate template sync -f shop ${flags} 2>&1`, { shop: template(size, check) });
const machine = (verb: string, name: string): Promise<string> =>
  sh(`quorate cluster machine ${verb} shop ${name} ${verb === 'unprotect' ? '' : '--reason test'}`);
const workers = async (): Promise<string[]> =>
  (await installation.cloudMachines('workers')).map(({ hostname }) => hostname).sort();
const listMachines = (): Promise<string> => sh('quorate cluster machine list shop');
const isCordoned = async (node: string): Promise<boolean> =>
  (await sh(`kubectl get node ${node} -o jsonpath={.spec.unschedulable}`)) === 'true';

async function isSeenDown(name: string): Promise<boolean> {
  const { body } = await installation.api('/tenants/demo/clusters/shop/machines');
  const { conditions = [] } =
    (body as { items: ClusterMachine[] }).items.find((one) => one.name === name) ?? {};
  return conditions.some(({ type, status }) => type === 'TalosAnswers' && status === 'False');
}

const untilWaiting = (): Promise<string> =>
  until(
    'a worker waits to leave',
    READY_MS,
    async () => /^(\S+).*waiting to leave/m.exec(await listMachines())?.[1],
  );

beforeAll(async () => {
  installation = await Installation.start();
  await sh('quorate offered-class create disk --provider workers --data-disk-gib 5 --accept-shared-network');
  await sync(2, 'false', '--wait');
  await sh('quorate cluster kubeconfig shop > kubeconfig');
  first = await workers();
});
afterAll(() => installation.remove());

test('scaling back while a health check holds the removal keeps both workers, and creates no third', async () => {
  await sh('quorate cluster pool scale shop db 1 --yes');
  const leaving = await untilWaiting();
  await expect(machine('protect', leaving)).rejects.toThrow('quorate cluster pool scale shop db 2');
  await expect(sync(1, 'true', '--no-destroy')).rejects.toThrow(leaving);

  expect(await sync(2, 'false', '--no-destroy --accept revert')).toContain(`Keeps: ${leaving}`);
  await Promise.all(first.map((name) => machine('protect', name)));
  await sync(2, 'true', '--wait');
  await Promise.all(first.map((name) => machine('unprotect', name)));

  expect(await workers()).toEqual(first);
  expect(
    (await sh('quorate events --cluster shop --limit 500 -o json')).match(
      /shop-db-\w+: config applied; inst/g,
    ),
  ).toHaveLength(2);
});

test('protecting a worker whose replacement a budget holds uncordons it, and removes its successor', async () => {
  const [node = ''] = first;
  await sh('kubectl create -f pod', { pod: guardedPod(node) });
  await machine('replace', node);
  await until('the drain begins', READY_MS, async () => (await isCordoned(node)) || undefined);
  await machine('protect', node);
  await sh('kubectl delete -f pod');
  await until('one worker has left', READY_MS, async () => (await workers()).length === 2 || undefined);
  expect([await workers(), await isCordoned(node)]).toEqual([first, false]);
  await machine('unprotect', node);
});

test('protecting a dead worker keeps its Ready successor until the worker is Ready again, and says so first', async () => {
  const { hostname: dead, ref } = (await installation.cloudMachines('workers'))[0]!;
  await installation.simulator('PUT', '/faults', { machine: ref, kind: 'die' });
  await machine('replace', dead);
  const successor = await until('its successor is Ready', READY_MS, async () => {
    const name = (await workers()).find((one) => !first.includes(one));
    return new RegExp(`^${name} .* Running +yes`, 'm').test(await listMachines()) && name;
  });
  // A simulated successor can be Ready before the next probe of the dead worker.
  await until('a probe finds the worker down', READY_MS, () => isSeenDown(dead));
  const protect = `quorate cluster machine protect shop ${dead} --reason test`;
  const warning = `its successor ${successor} is drained and wiped when ${dead} is Ready again`;

  expect(await sh(`${protect} --dry-run 2>&1`)).toContain(warning);
  expect(await sh(`${protect} 2>&1 >/dev/null`)).toContain(warning);
  await until('the successor stands in', READY_MS, async () =>
    (await sh('quorate cluster explain shop')).includes(`${successor}: it stands in for a protected worker`),
  );
  expect([await workers(), await isCordoned(successor)]).toEqual([[...first, successor].sort(), false]);

  await installation.simulator('PUT', '/faults', { machine: ref, kind: 'none' });
  await until('one worker has left', READY_MS, async () => (await workers()).length === 2);
  expect([await workers(), await isCordoned(dead)]).toEqual([first, false]);
  await machine('unprotect', dead);
});

test('a scale-down keeps the newest worker if only it has a claimed volume', async () => {
  await sh('quorate cluster pool scale shop db 3 --wait');
  const newest = (await workers()).find((name) => !first.includes(name))!;
  await sh('kubectl create -f volume', { volume: claimedVolume(newest) });
  await sh('quorate cluster pool scale shop db 2 --yes --wait');
  expect(await workers()).toEqual(expect.arrayContaining([newest]));
  expect(await workers()).toHaveLength(2);
});

test("restoring a backup that was taken during a drain lifts Quorate's cordon, and keeps a user's", async () => {
  const [drained = '', own = ''] = await workers();
  await sh(`kubectl create -f pod; kubectl cordon ${own}`, { pod: guardedPod(drained) });
  await sh('quorate backup create shop --wait');
  const upgrade = sh('quorate cluster upgrade shop --talos v1.13.8 --yes --wait');
  await until('the drain begins', READY_MS, async () => (await isCordoned(drained)) || undefined);
  await sh('quorate backup create shop --wait');
  const { items } = (await installation.api('/tenants/demo/backups?cluster=shop')).body as {
    items: { id: string }[];
  };
  await sh('kubectl delete pdb guarded');
  await upgrade;

  await sh(`quorate backup restore shop ${items[0]!.id} --reason test --yes --wait`);

  await sh('kubectl get pdb guarded');
  expect([await isCordoned(drained), await isCordoned(own)]).toEqual([false, true]);
});
