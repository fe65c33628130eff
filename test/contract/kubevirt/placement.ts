/** Zones and host drains. */
import { randomUUID } from 'node:crypto';
import type { Resource } from '../../../src/agent/providers/kubevirt/resources';
import { SupervisedProcess } from '../../../src/platform/supervised-process';
import { until } from '../../support/simulated-cloud';
import { INSTANCES, MACHINES, NAMESPACE, VOLUMES } from './controllers';
import { work, type ProviderFixture } from './provider-fixture';

export const BUDGETS = `/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets`;
const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`;
const zones = ['a', 'b', 'c'];
const member = (id = randomUUID(), peerFailureDomains: string[] = []) =>
  work(id, { controlPlane: true, peerFailureDomains });

export function describePlacement(fixture: ProviderFixture): void {
  const { cluster } = fixture;
  let budgetController: SupervisedProcess | undefined;
  afterAll(() => budgetController?.stop('kill'));

  it('puts three members into three zones when workers are created between them', async () => {
    const provider = fixture.provider({ zones });
    const machines = await Promise.all(
      [member(), work(), work(), member(), work(), work(), member()].map((one) => provider.provision(one)),
    );
    expect([0, 3, 6].map((index) => machines[index]?.failureDomain).sort()).toEqual(zones);
  });

  it('lets a drain evict one of three members, and the next only when that one is ready again', async () => {
    budgetController = new SupervisedProcess(
      [
        `${cluster.server.binaries}/kube-controller-manager`,
        `--kubeconfig=${await cluster.kubeconfig('controller', 'system:masters')}`,
        '--controllers=disruption,serviceaccount',
        '--leader-elect=false',
        '--secure-port=0',
      ],
      () => undefined,
    );
    await until(
      'pods can be created',
      () => cluster.get(`/api/v1/namespaces/${NAMESPACE}/serviceaccounts/default`),
      90_000,
    );
    const provider = fixture.provider();
    const ids = [randomUUID(), randomUUID(), randomUUID()];
    await Promise.all([...ids.map((id) => member(id)), work()].map((one) => provider.provision(one)));
    const [first = '', second = ''] = ids.map((id) => `talos-${id}`);
    const { admin } = cluster.server;
    const setReady = (name: string, status: string) =>
      admin.call('PATCH', `${PODS}/${name}/status`, {
        status: { phase: 'Running', conditions: [{ type: 'Ready', status }] },
      });
    // As KubeVirt does it: the pod has the labels of its instance, which owns it.
    const launch = async (name: string, ready: string): Promise<void> => {
      const { uid, labels } = (await cluster.get(`${INSTANCES}/${name}`, 'metadata')) as Resource['metadata'];
      const owner = {
        apiVersion: 'kubevirt.io/v1',
        kind: 'VirtualMachineInstance',
        name,
        uid,
        controller: true,
      };
      await admin.call('POST', PODS, {
        metadata: { name, labels, ownerReferences: [owner] },
        spec: { containers: [{ name: 'compute', image: 'launcher' }] },
      });
      await setReady(name, ready);
    };
    const evict = (name: string) =>
      admin.call('POST', `${PODS}/${name}/eviction`, {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name },
      });
    for (const { metadata } of await cluster.items<Resource>(INSTANCES)) {
      await launch(metadata.name, 'True');
    }
    await until('the first member is evicted', () => evict(first));
    await launch(first, 'False');
    await expect(evict(second)).rejects.toThrow('HTTP 429');
    await setReady(first, 'True');
    await until('the second member is evicted', () => evict(second));
    await provider.deprovision(work(ids[0]));
    expect(await cluster.items(BUDGETS)).toMatchObject([{ spec: { minAvailable: 1 } }]);
  });

  it.each([
    { title: 'moves an unschedulable member to a free zone', peers: ['a'], moveAfterMs: 0, moves: true },
    {
      title: 'keeps an unschedulable member out of the zones of its peers',
      peers: ['a', 'b'],
      moveAfterMs: 0,
      moves: false,
    },
    { title: 'does not move a machine that was just created', peers: [], moveAfterMs: 300_000, moves: false },
  ])('$title', async ({ peers, moveAfterMs, moves }) => {
    const id = randomUUID();
    const provider = fixture.provider({ zones, moveAfterMs });
    const placed = () =>
      Promise.all([
        cluster.get(`${MACHINES}/talos-${id}`, 'spec.template.spec.nodeSelector').then(JSON.stringify),
        cluster.get(`${VOLUMES}/talos-${id}`, 'metadata.uid'),
      ]);
    fixture.controllers.obstacle = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' };
    const attempt = () => expect(provider.provision(member(id, peers))).rejects.toThrow('no host');
    await attempt();
    const before = await placed();
    await attempt();
    const after = await placed();
    expect(after.map((value, index) => value !== before[index])).toEqual([moves, moves]);
    expect(peers.filter((zone) => after[0].includes(`"${zone}"`))).toEqual([]);
  });

  it('never moves a machine that has run', async () => {
    const id = randomUUID();
    const provider = fixture.provider({ zones, moveAfterMs: 0 });
    await provider.provision(work(id));
    const disk = await cluster.get(`${VOLUMES}/talos-${id}`, 'metadata.uid');
    fixture.controllers.obstacle = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' };
    await cluster.server.admin.call('DELETE', `${INSTANCES}/talos-${id}`);
    for (let attempt = 0; attempt < 2; attempt += 1) {
      await expect(provider.provision(work(id))).rejects.toThrow('no host');
    }
    expect(await cluster.get(`${VOLUMES}/talos-${id}`, 'metadata.uid')).toBe(disk);
  });
}
