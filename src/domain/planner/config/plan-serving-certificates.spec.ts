import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { remember } from '../../machines/machine-history';
import { planCluster } from '../plan-cluster';
import { planServingCertificates } from './plan-serving-certificates';
import { planWithTexts } from '../../../../test/support/describe-waits';

const at = (...addresses: string[]) => ({ network: { addresses, dependsOn: [] } });

/** Worker `a` asks for these names, and reports every address that it asks for as its own. */
function asking(addresses: string[], hostnames = ['a'], ofApiServer: string[] = []): SnapshotBuilder {
  const request = { name: 'csr', uid: 'uid', node: 'a', asks: { hostnames, addresses, ofApiServer } };
  return aCluster(1)
    .with({ bootstrappedAt: T0, wasReady: true })
    .set({ id: 'w', name: 'workers', role: 'worker', replicas: 2 })
    .machine('cp', 'ready')
    .machine('a', 'ready', { setId: 'w' })
    .machine('b', 'ready', { setId: 'w' })
    .seen('cp', { network: { addresses: ['10.0.0.2'], dependsOn: ['10.0.0.1'] }, servingRequests: [request] })
    .seen('a', at(...addresses))
    .seen('b', at('192.168.1.3', '2001:db8::3'));
}
const OWN = ['192.168.1.2', '2001:db8::2'];
const APPROVAL = { type: 'ApproveServingCertificates', requests: [{ name: 'csr', uid: 'uid' }] };
const withSubnet = (content: string) => ({ spec: { ...A_SPEC, patches: [{ name: 'subnets', content }] } });

test.each<[string, SnapshotBuilder]>([
  ["a worker's own name and addresses", asking(OWN)],
  [
    'an address of the default Service subnet, where a patch has moved that',
    asking(['10.100.0.2']).with(withSubnet('cluster: {network: {serviceSubnets: [172.30.0.0/16]}}')),
  ],
  ['the address of a machine that is gone', asking(['192.168.1.3']).marked('b', { gone: true })],
])('a request for %s is approved', (_, given) => {
  expect(planWithTexts(planServingCertificates, given.build())).toMatchObject({
    steps: [APPROVAL],
    waiting: [],
  });
});

const unreachable = { contact: 'unreachable' } as const;
const lost = remember(
  { history: remember({ history: {} }, { contact: 'configured', ...at('192.168.1.3') }, 'worker', T0) },
  unreachable,
  'worker',
  T0,
);

test.each<[string, SnapshotBuilder]>([
  ["another worker's address", asking(['192.168.1.3'])],
  ['that address in another spelling', asking(['2001:db8:0:0:0:0:0:3'])],
  ['that address as an IPv4-mapped one', asking(['::ffff:192.168.1.3'])],
  [
    'the address of a worker that is unreachable',
    asking(['192.168.1.3']).marked('b', { facts: unreachable, history: lost }),
  ],
  ['an address that it does not report', asking(OWN).seen('a', at('192.168.1.2'))],
  ["the control plane's address", asking(['10.0.0.2'])],
  ["the control plane's gateway", asking(['10.0.0.1'])],
  ['a loopback address', asking(['127.0.0.1'])],
  ["the kubernetes Service's endpoint", asking(['240.81.0.1'])],
  ["a Service's address", asking(['10.96.0.10'])],
  [
    "an address of a patch's Service subnet",
    asking(['172.30.0.9']).with(
      withSubnet('apiVersion: v1alpha1\nkind: KubeNetworkConfig\nserviceSubnets: [172.30.0.0/16]'),
    ),
  ],
  ["another worker's name", asking(OWN, ['a', 'b'])],
  [
    "the control plane's name, which it reports too",
    asking(OWN, ['a', 'CP']).marked('a', { history: { nodeName: 'a', hostname: 'CP' } }),
  ],
  [
    "one of the API's names, which it reports too",
    asking(OWN, ['kubernetes'], ['kubernetes']).marked('a', {
      history: { nodeName: 'a', hostname: 'kubernetes' },
    }),
  ],
  [
    "a Service's name, which it reports too",
    asking(OWN, ['vault.default.svc']).marked('a', {
      history: { nodeName: 'a', hostname: 'vault.default.svc' },
    }),
  ],
  ['a Node that another machine claims too', asking(OWN, []).marked('b', { history: { nodeName: 'a' } })],
  [
    'anything that a kubelet would not ask for',
    asking(OWN).seen('cp', { servingRequests: [{ name: 'csr', uid: 'uid', node: 'a' }] }),
  ],
])('a request for %s stays pending, and explain says so', (_, given) => {
  expect(planWithTexts(planServingCertificates, given.build())).toEqual({
    steps: [],
    waiting: [{ on: 'a', message: expect.stringContaining('serving certificate is pending') }],
  });
});

test("a request for an address in the platform's networks stays pending", () => {
  expect(
    planServingCertificates({ ...asking(OWN).build(), platformNetworks: ['192.168.0.0/16'] }).steps,
  ).toEqual([]);
});

test('a failed approval is shown, and tried again after a minute', () => {
  const given = asking(OWN).with({
    servingApproval: { uids: ['uid'], at: T0.toISOString(), failure: 'a webhook refused' },
  });
  expect(planWithTexts(planServingCertificates, given.at(later(59_000)).build())).toEqual({
    steps: [],
    waiting: [{ on: 'a', message: expect.stringMatching(/a webhook refused$/) }],
  });
  expect(planWithTexts(planServingCertificates, given.at(later(60_000)).build()).steps).toMatchObject([
    APPROVAL,
  ]);
});

test.each([
  ['runs approves a sound request', {}, true],
  ['is paused approves nothing', { pause: { by: 'ann', reason: 'test', at: T0 } }, false],
  ['is being deleted approves nothing', { deleteRequestedAt: T0 }, false],
])('a cluster that %s', (_, state, isApproved) => {
  const { steps } = planCluster(asking(OWN).with(state).build());
  expect(steps.some(({ type }) => type === APPROVAL.type)).toBe(isApproved);
});
