/** Autoscaled pools in a whole installation with real API servers. grpcurl takes the place of cluster-autoscaler. */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { parse } from 'yaml';
import { autoscalerManifest } from '../../src/domain/autoscaling/autoscaler-manifest';
import { recipe } from '../support/leak-recipes';
import { AutoscalerClient } from './support/autoscaler-client';
import {
  BATCH,
  cluster,
  eventually,
  FIXED,
  installation,
  instances,
  named,
  nodes,
  sh,
  startShop,
  target,
  untilTwoInstancesHaveNodes,
  type KubeNode,
} from './support/autoscaling-fixture';

startShop(FIXED);

let autoscaler: AutoscalerClient;

const bootIds = (): Promise<object[]> =>
  installation.sql("SELECT facts ->> 'bootId' AS id FROM machines WHERE cluster_id IS NOT NULL ORDER BY 1");

/** Has the API server decode a protobuf Node, in a creation that it does not store. */
async function decodeNode(bytes: Buffer): Promise<KubeNode> {
  const type = new BinaryWriter().uint32(10).string('v1').uint32(18).string('Node').finish();
  const envelope = new BinaryWriter().uint32(10).bytes(type).uint32(18).bytes(bytes).finish();
  const { clusters, users } = parse(readFileSync(join(installation.dir, 'home/kubeconfig'), 'utf8')) as {
    clusters: [{ cluster: Record<string, string> }];
    users: [{ user: Record<string, string> }];
  };
  const fields = { ...clusters[0].cluster, ...users[0].user };
  const pem = (name: string): Buffer => Buffer.from(fields[`${name}-data`] ?? '', 'base64');
  const options = {
    method: 'POST',
    headers: { 'content-type': 'application/vnd.kubernetes.protobuf', accept: 'application/json' },
    servername: fields['tls-server-name'],
    ca: pem('certificate-authority'),
    cert: pem('client-certificate'),
    key: pem('client-key'),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${fields['server']}/api/v1/nodes?dryRun=All`, options, resolve)
      .on('error', reject)
      .end(Buffer.concat([Buffer.from('k8s\0'), envelope]));
  });
  return (await json(response)) as KubeNode;
}

test('the first autoscaled pool gives the control plane a pod without keys, and reboots nothing', async () => {
  await expect(AutoscalerClient.of(installation, 'shop')).rejects.toThrow('no autoscaler files');
  const before = await bootIds();
  await sh('quorate template sync -f shop --wait', { shop: cluster('shop', FIXED + BATCH) });
  autoscaler = await AutoscalerClient.of(installation, 'shop');
  expect(JSON.stringify(autoscaler.pods)).toContain('cluster-autoscaler:v1.34.');
  expect(JSON.stringify(autoscaler.pods)).not.toContain('BEGIN');
  expect(await bootIds()).toEqual(before);
  expect(await sh('quorate cluster explain shop')).toContain('does not hold its lease');
});

test("the autoscaler's Kubernetes identity lists Nodes, but reads no Secret and deletes no Node", async () => {
  expect(await autoscaler.kubectl('get', 'nodes', '-o', 'name')).toMatch(/^node\/shop-fixed-\S+$/);
  await expect(autoscaler.kubectl('get', 'secrets', '-A')).rejects.toThrow('Forbidden');
  await expect(autoscaler.kubectl('delete', 'nodes', '--all')).rejects.toThrow('Forbidden');
});

test('Kubernetes accepts the static pod, and the Deployment for registered control-plane Nodes', async () => {
  const files = {
    pod: JSON.stringify(autoscaler.pods[0]),
    manifest: `---\n${autoscalerManifest('1.34.3', false).content}`,
  };
  const applied = await sh('kubectl apply --dry-run=server -o name -f pod -f manifest', files);
  expect(applied.split('\n')).toEqual(
    expect.arrayContaining(['pod/quorate-autoscaler', 'deployment.apps/quorate-autoscaler']),
  );
});

test('the methods without a pool answer, and the optional ones are unimplemented', async () => {
  expect(await autoscaler.call('Refresh')).toEqual({});
  expect(await autoscaler.call('NodeGroups')).toEqual({
    nodeGroups: [{ id: 'batch', minSize: 0, maxSize: 3 }],
  });
  expect(await autoscaler.call('GPULabel')).toEqual({ label: 'quorate.dev/accelerator' });
  expect(await autoscaler.call('GetAvailableGPUTypes')).toEqual({});
  expect(await autoscaler.call('Cleanup')).toEqual({});
  for (const method of ['PricingNodePrice', 'PricingPodPrice', 'NodeGroupGetOptions']) {
    await expect(autoscaler.call(method)).rejects.toThrow('Code: Unimplemented');
  }
});

test("Kubernetes decodes the template Node, with the pool's label, taint and shape", async () => {
  const { nodeInfo, nodeBytes } = await autoscaler.call<Record<'nodeInfo' | 'nodeBytes', string>>(
    'NodeGroupTemplateNodeInfo',
    { id: 'batch' },
  );
  expect(nodeInfo).toBe(nodeBytes);
  expect(await decodeNode(Buffer.from(nodeBytes, 'base64'))).toMatchObject({
    metadata: { labels: { pool: 'batch', 'kubernetes.io/os': 'linux' } },
    spec: { taints: expect.arrayContaining([{ key: 'batch', value: 'only', effect: 'NoSchedule' }]) },
    status: { capacity: { cpu: '2', memory: '4Gi', pods: '110' }, allocatable: { cpu: '1950m' } },
  });
});

describe('with two workers in the pool', () => {
  beforeAll(async () => {
    await autoscaler.call('NodeGroupIncreaseSize', { id: 'batch', delta: 2 });
    await untilTwoInstancesHaveNodes(autoscaler);
  });

  test('a sync of the same template changes nothing, and keeps the target', async () => {
    expect(await sh('quorate template diff -f shop 2>&1\nquorate template sync -f shop --wait 2>&1')).toMatch(
      /already matches the template\n(Warning: .*\n)*shop: unchanged/,
    );
    expect(await target(autoscaler)).toBe(2);
  });

  test("another cluster's credential neither sees nor changes the pool", async () => {
    await sh('quorate template sync -f other --wait', {
      other: cluster('other', BATCH.replace('name: batch', 'name: theirs')),
    });
    const other = await AutoscalerClient.of(installation, 'other');
    const node = named((await nodes())[0]!);
    expect(await other.call('NodeGroups')).toMatchObject({ nodeGroups: [{ id: 'theirs' }] });
    expect(await other.call('NodeGroupForNode', { node })).toEqual({ nodeGroup: null });
    await expect(other.call('NodeGroupIncreaseSize', { id: 'batch', delta: 1 })).rejects.toThrow(
      'Code: NotFound',
    );
    await expect(other.call('NodeGroupDeleteNodes', { id: 'batch', nodes: [node] })).rejects.toThrow(
      'Code: NotFound',
    );
    await expect(other.call('NodeGroupDeleteNodes', { id: 'theirs', nodes: [node] })).rejects.toThrow(
      'is not in pool theirs',
    );
    expect(await target(autoscaler)).toBe(2);
    await sh('quorate cluster delete other --confirm other --wait');
  });

  test('a locked machine is protected and stays, and the named other one is removed without a replacement', async () => {
    const [locked, unneeded] = (await nodes()) as [KubeNode, KubeNode];
    await sh(`quorate cluster machine lock shop ${locked.metadata.name} --reason test`);
    await eventually('only the locked Node is protected', async () => {
      const protections = (await nodes()).map(
        ({ metadata }) =>
          'cluster-autoscaler.kubernetes.io/scale-down-disabled' in (metadata.annotations ?? {}),
      );
      expect(protections).toEqual([true, false]);
    });
    await expect(
      autoscaler.call('NodeGroupDeleteNodes', { id: 'batch', nodes: [named(locked)] }),
    ).rejects.toThrow('because it is locked');
    await autoscaler.call('NodeGroupDeleteNodes', { id: 'batch', nodes: [named(unneeded)] });
    expect(await target(autoscaler)).toBe(1);
    await eventually('only the locked machine is left', async () => {
      expect((await instances(autoscaler)).map(({ id }) => id)).toEqual([locked.spec.providerID]);
      expect((await nodes()).map(named)).toEqual([named(locked)]);
    });
    await sh(`quorate cluster machine unlock shop ${locked.metadata.name}`);
  });

  test('the timeline shows both changes', async () => {
    const timeline = JSON.stringify((await installation.api('/tenants/demo/clusters/shop/timeline')).body);
    expect(timeline).toContain('pool batch grows from 0 to 2 workers');
    expect(timeline).toContain('pool batch shrinks from 2 to 1 worker');
  });

  test('after a CA rotation the old credentials are refused, and the new ones work', async () => {
    await sh(`${recipe('Autoscaler certificate', { CLUSTER: 'shop' })} --confirm shop --wait --timeout 4m`);
    await eventually('the old certificate is refused', () =>
      expect(autoscaler.call('Refresh')).rejects.toThrow('Code: Unauthenticated'),
    );
    const before = autoscaler;
    autoscaler = await AutoscalerClient.of(installation, 'shop');
    expect(autoscaler.pods).not.toEqual(before.pods);
    expect(await target(autoscaler)).toBe(1);
    expect(await autoscaler.kubectl('get', 'nodes', '-l', 'pool=batch', '-o', 'name')).toMatch(
      /^node\/shop-batch-\S+$/,
    );
  });

  test('a fixed size ends the autoscaling, keeps the machine, and removes the files and permissions', async () => {
    await sh('quorate cluster pool autoscale shop batch --size 1 --wait');
    await expect(AutoscalerClient.of(installation, 'shop')).rejects.toThrow('no autoscaler files');
    await eventually('the autoscaler has no pools and no rights', async () => {
      expect(await autoscaler.call('NodeGroups')).toEqual({ nodeGroups: [] });
      await expect(autoscaler.kubectl('get', 'nodes')).rejects.toThrow('Forbidden');
    });
    expect(await sh('quorate cluster pool list shop')).toMatch(/^batch +small +1 +1$/m);
  });
});
