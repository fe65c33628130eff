/** Running Quorate on Kubernetes, against one real API server. Needs helm, go, and root for network namespaces. */
import { describeRelease, describeValues } from './helm/chart';
import { HostCluster } from './helm/host-cluster';
import { START_TIMEOUT_MS } from './kubernetes/test-cluster';
import { describeProvider } from './kubevirt/provider';

// Jest cannot require an ES module before Node 24, and compiling this one is slow. Node's own loader can.
jest.mock('@kubernetes/client-node', (): unknown => {
  const vm = jest.requireActual<{ runInThisContext(code: string): NodeJS.Process }>('node:vm');
  return vm.runInThisContext('process').getBuiltinModule('module').createRequire(__filename)(
    '@kubernetes/client-node',
  );
});

const cluster = new HostCluster();
beforeAll(() => cluster.start(), START_TIMEOUT_MS);
afterAll(async () => {
  await cluster.stop();
  cluster.files.remove();
});

describe('chart values', () => describeValues(cluster));
describe('chart release', () => describeRelease(cluster));
describe('KubeVirt provider', () => describeProvider(cluster));
