import { bootstrapManifests } from '../../simulator/kubernetes/bootstrap-manifests';
import { toObjects } from '../manifest/read-manifest';
import { nodeLocalDns } from './node-local-dns';

test.each([
  ['1.33.4', 'with', { internalTrafficPolicy: 'Local' }],
  ['1.34.3', 'with', { trafficDistribution: 'PreferSameNode' }],
  ['1.34.3', 'without', { internalTrafficPolicy: 'Local' }],
])('on Kubernetes %s %s kube-proxy, the DNS Service gets %j', (version, proxy, routing) => {
  const objects = Object.values(bootstrapManifests(13, version))
    .flat()
    .flatMap((body) => toObjects(body) ?? [])
    .filter(({ name }) => proxy === 'with' || name !== 'kube-proxy');
  const service = nodeLocalDns(objects, version)?.objects.find(({ kind }) => kind === 'Service');
  const { internalTrafficPolicy, trafficDistribution } = service?.body['spec'] as Record<string, unknown>;
  expect({ internalTrafficPolicy, trafficDistribution }).toEqual(routing);
});
