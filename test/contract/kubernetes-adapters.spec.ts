/** Every Kubernetes adapter against a real kube-apiserver. The parts share one server, which is slow to start. */
import { describeAccess } from './kubernetes/access';
import { describeChecks } from './kubernetes/checks';
import { describeJobs } from './kubernetes/jobs';
import { describeManifestErrors } from './kubernetes/manifest-errors';
import { describeManifestPreviews } from './kubernetes/manifest-previews';
import { describeManifests } from './kubernetes/manifests';
import { describeNodes } from './kubernetes/nodes';
import { describeServiceEndpoints } from './kubernetes/service-endpoints';
import { describeServingRequests } from './kubernetes/serving-requests';
import { describeSystemWorkloads } from './kubernetes/system-workloads';
import { START_TIMEOUT_MS, TestCluster } from './kubernetes/test-cluster';
import { describeWebhooks } from './kubernetes/webhooks';

const cluster = new TestCluster();
// That API version is removed in 1.37.
beforeAll(
  () => cluster.start({ flags: ['--runtime-config=networking.k8s.io/v1beta1=true'] }),
  START_TIMEOUT_MS,
);
afterAll(() => cluster.stop());

describe('access', () => describeAccess(cluster));
describe('nodes', () => describeNodes(cluster));
describe('jobs', () => describeJobs(cluster));
describe('checks', () => describeChecks(cluster));
describe('manifests', () => describeManifests(cluster));
describe('manifest previews', () => describeManifestPreviews(cluster));
describe('manifest errors', () => describeManifestErrors(cluster));
describe('system workloads', () => describeSystemWorkloads(cluster));
describe('serving certificates', () => describeServingRequests(cluster));
describe('webhooks', () => describeWebhooks(cluster));
describe('the kubernetes Service', () => describeServiceEndpoints(cluster, 'IPv4'));
describe('the kubernetes Service with IPv6 first', () => {
  const other = new TestCluster();
  const flags = [
    '--service-cluster-ip-range=fd00:10:96::/112,10.96.0.0/12',
    '--advertise-address=2001:db8::10',
  ];
  beforeAll(() => other.start({ flags }), START_TIMEOUT_MS);
  afterAll(() => other.stop());
  describeServiceEndpoints(other, 'IPv6');
});
