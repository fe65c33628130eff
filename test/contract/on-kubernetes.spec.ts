/** Running Quorate on Kubernetes, against one real API server. Needs helm, go, and root for network namespaces. */
import { describeRelease, describeValues } from './helm/chart';
import { HostCluster } from './helm/host-cluster';
import { START_TIMEOUT_MS } from './kubernetes/test-cluster';
import { describeProvider } from './kubevirt/provider';

const cluster = new HostCluster();
beforeAll(() => cluster.start(), START_TIMEOUT_MS);
afterAll(async () => {
  await cluster.stop();
  cluster.files.remove();
});

describe('chart values', () => describeValues(cluster));
describe('chart release', () => describeRelease(cluster));
describe('KubeVirt provider', () => describeProvider(cluster));
