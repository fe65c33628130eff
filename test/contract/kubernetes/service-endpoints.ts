import { NODE_LOCAL_API } from '../../../src/domain/konnectivity/node-proxy';
import {
  IPV6_SLICE,
  KONNECTIVITY_MARKER,
  SERVICE_SLICE,
  type IpFamily,
} from '../../../src/domain/konnectivity/service-endpoints';
import { applyServiceEndpoints } from '../../../src/reconcile/cluster/manifests/apply-service-endpoints';
import { renewRestoredObjects } from '../../../src/reconcile/cluster/manifests/renew-bootstrap-objects';
import { doc, type TestCluster } from './test-cluster';

const SLICES = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

const slice = (name: string, family: IpFamily, address: string = NODE_LOCAL_API[family]): string =>
  doc(
    `discovery.k8s.io/v1 EndpointSlice default/${name}`,
    `addressType: ${family}\nendpoints: [{addresses: ['${address}']}]`,
    'labels: {kubernetes.io/service-name: kubernetes}',
  );
const OF_RELEASE_0_5 = slice('kubernetes', 'IPv4') + slice('kubernetes-ipv6', 'IPv6');

export function describeServiceEndpoints(cluster: TestCluster, family: IpFamily): void {
  const ip = NODE_LOCAL_API[family];
  const member = { IPv4: '192.0.2.10', IPv6: '2001:db8::10' }[family];

  beforeEach(() => cluster.objects.delete(cluster.via, [SERVICE_SLICE, IPV6_SLICE, KONNECTIVITY_MARKER], []));

  test.each([
    ['no slice', ''],
    ["an API server's own slice", slice('kubernetes', family, member)],
    ['the two slices of release 0.5.0', OF_RELEASE_0_5],
  ])(`an ${family} Service with %s gets endpoints of that family only`, async (_, before) => {
    await cluster.apply(before);
    await applyServiceEndpoints(cluster.objects, cluster.via);
    await applyServiceEndpoints(cluster.objects, cluster.via);
    expect(
      await cluster.get(`${SLICES}?labelSelector=kubernetes.io/service-name=kubernetes`, 'items'),
    ).toMatchObject([
      { metadata: { name: 'kubernetes' }, addressType: family, endpoints: [{ addresses: [ip] }] },
    ]);
    expect(await cluster.get('/api/v1/namespaces/default/endpoints/kubernetes', 'subsets')).toMatchObject([
      { addresses: [{ ip }] },
    ]);
    expect(await cluster.objects.exists(cluster.via, KONNECTIVITY_MARKER)).toBe(true);
  });

  test('a backup of release 0.5.0 loses its extra slice in a cluster without konnectivity', async () => {
    await cluster.apply(OF_RELEASE_0_5);
    const dns = { has: false, wants: false, kubernetesVersion: '1.34.3' };
    await renewRestoredObjects(cluster.objects, cluster.via, [], dns);
    expect(await cluster.objects.exists(cluster.via, IPV6_SLICE)).toBe(false);
  });
}
