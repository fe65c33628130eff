/** Workers with data disks and local volumes, with real Kubernetes servers and simulated machines. */
import { AutoscalerClient } from './support/autoscaler-client';
import {
  cluster,
  eventually,
  installation,
  named,
  nodes,
  sh,
  startShop,
} from './support/autoscaling-fixture';
import { claimVolume } from './support/claim-volume';
import { inPool, pool, runWorkload, workers } from './support/pool-fixture';

const MOUNT = `patches:
  - name: data
    inline:
      apiVersion: v1alpha1
      kind: UserVolumeConfig
      name: data
      provisioning:
        diskSelector: { match: 'disk.serial == "quorate-data"' }
        minSize: 512MiB
        grow: true
`;
const NEEDS_REBOOT = `  - name: proxy
    inline: { machine: { env: { no_proxy: example.test } } }
`;
const FAILING_CHECK = `kubernetes:
  version: v1.34.3
  healthchecks:
    - name: replicas
      job:
        apiVersion: batch/v1
        kind: Job
        metadata: { name: replicas }
        spec:
          template:
            spec:
              nodeSelector: { no-such: node }
              restartPolicy: Never
              containers: [{ name: check, image: check, command: ['false'] }]`;

const sync = (shop: string, flags = ''): Promise<string> =>
  sh(`quorate template sync -f shop --yes ${flags} 2>&1`, { shop });
const events = (): Promise<string> => sh('quorate events --cluster shop --limit 500 -o json');
const untilStuck = (on: RegExp): Promise<boolean> =>
  eventually('the removal is listed as stuck', async () => {
    expect(JSON.stringify((await installation.api('/tenants/demo/stuck')).body)).toMatch(on);
  });
const storage = (size: number): string => cluster('shop', pool('storage', 'storage', size, MOUNT));

startShop('');

test('Talos is installed beside a data disk that is smaller and listed first', async () => {
  expect(
    await sh(
      'quorate offered-class create storage --provider workers --data-disk-gib 8 --accept-shared-network',
    ),
  ).toContain('+ 8');
  await sync(storage(2), '--wait');
  expect(
    (await events()).match(/shop-storage-\w+: config applied; installing Talos to \/dev\/vdb/g),
  ).toHaveLength(2);
});

test('a worker that a budget holds goes through a CA rotation and its reboot, and returns with its data disk', async () => {
  await runWorkload();
  await sh(`kubectl patch pdb web --type=merge -p '{"spec":{"minAvailable":3}}'`);
  const node = await sh('kubectl get pods -l app=web -o jsonpath={.items[0].spec.nodeName}');
  const machines = (await workers()).map(({ machineId }) => ({ machineId, dataDiskBytes: 8 * 2 ** 30 }));
  await sh(`quorate cluster pool scale shop storage 1 --remove ${node} --yes`);
  await untilStuck(/its removal waits.*default\/web/);

  const reboot = `${node}: rebooting to apply the config`;
  await sync(storage(1) + NEEDS_REBOOT, '--wait');
  expect(await events()).not.toContain(reboot);
  const rotate = 'quorate cluster rotate-ca shop --reason leak';
  expect(await sh(`${rotate} --dry-run 2>&1`)).toContain(`worker ${node} gets the new secrets`);
  expect(await sh(`${rotate} --yes --wait --timeout 12m 2>&1`)).toContain(`got new secrets: ${node}.`);
  await expect(sh('kubectl get nodes')).rejects.toThrow(/must be logged in|unknown authority/);
  await sh('quorate cluster kubeconfig shop > kubeconfig');
  expect(await events()).toContain(reboot);
  expect(await sh(`kubectl get node ${node}`)).toContain('SchedulingDisabled');

  await sh('quorate cluster pool scale shop storage 2 --yes --wait');
  expect(await sh(`kubectl get node ${node} --no-headers`)).toMatch(/ Ready /);
  expect(await workers()).toMatchObject(machines);
  expect(await events()).not.toMatch(/DrainSkipped|WorkerStranded/);
  // The next test begins without the patch and the budget.
  await sh('kubectl delete pdb web');
  await sync(storage(2), '--wait');
});

test('a scale-down names the volume, waits for a health check and a budget, and ends when it is forced', async () => {
  await runWorkload();
  await sh(`kubectl patch pdb web --type=merge -p '{"spec":{"minAvailable":3}}'`);
  const node = await sh('kubectl get pods -l app=web -o jsonpath={.items[0].spec.nodeName}');
  await claimVolume(node, 'orders');
  await sync(storage(2).replace(/^kubernetes: .*$/m, FAILING_CHECK));
  const scale = `quorate cluster pool scale shop storage 1 --remove ${node}`;
  expect(await sh(`${scale} --dry-run 2>&1`)).toContain(
    `Local volumes on ${node} are wiped: orders (claim default/orders)`,
  );

  await sh(`${scale} --yes`);
  await untilStuck(/HealthCheck/);
  expect(await sh('kubectl get nodes')).not.toContain('SchedulingDisabled');
  await sync(storage(1));
  await untilStuck(/its removal waits.*default\/web/);
  expect(await events()).not.toContain('LocalVolumes');

  await sh(`quorate cluster machine force-delete shop ${node} --reason test`);
  await eventually('the machine is gone', async () => expect(await workers()).toHaveLength(1));
  expect(await events()).toContain(`${node}: wiping its local volumes: orders (claim default/orders)`);
});

test('the autoscaler cannot remove a machine with a claimed volume, and its Node is then protected', async () => {
  await sync(storage(1).replace('size: 1', 'autoscale: { min: 0, max: 3 }'), '--wait');
  const [node = ''] = await inPool('storage');
  await claimVolume(node, 'invoices');
  const autoscaler = await AutoscalerClient.of(installation, 'shop');
  await eventually('the removal is refused for the volume', async () => {
    const request = { id: 'storage', nodes: (await nodes('quorate.dev/pool=storage')).map(named) };
    await expect(autoscaler.call('NodeGroupDeleteNodes', request)).rejects.toThrow('claimed local volume');
  });
  expect(await workers()).toHaveLength(1);
  await eventually('the Node is protected', async () => {
    expect(await sh(`kubectl get node ${node} -o yaml`)).toContain('scale-down-disabled');
  });
});

test('a new discovery identity waits for a held worker, which gets no secret and can be forced at once', async () => {
  await sync(storage(1).replace('drainTimeout: 30s', 'drainTimeout: 6h'), '--wait');
  const [node = ''] = await inPool('storage');
  await sh(`quorate cluster machine replace shop ${node} --reason stolen
    quorate cluster rotate-ca shop --reason stolen --replace-discovery-identity --yes`);
  await untilStuck(/WorkerRemoval/);
  await sh(`quorate cluster machine force-delete shop ${node} --reason stolen`);
  await eventually('the machine is gone', async () => {
    expect((await workers()).map(({ hostname }) => hostname)).not.toContain(node);
  });
  const [rotation] = await installation.sql<{ id: string }>(
    "SELECT id FROM operations WHERE kind = 'rotate-ca' ORDER BY id DESC",
  );
  await sh(`quorate operation watch ${rotation?.id ?? ''} --timeout 12m`);
  const result = await sh(`quorate operation get ${rotation?.id ?? ''} -o json`);
  expect(result).toContain('the discovery identity. Kept');
  expect(result).not.toContain('got new secrets');
});
