import { aCluster, A_SPEC } from '../../../test/support/a-cluster';
import { subnetsIn } from '../machine-config/subnets';
import { planMachineConfigs } from '../planner/config/plan-machine-configs';
import { workloadNetworkCondition } from '../planner/status/workload-network-condition';
import { checkOffline } from '../templates/check-offline';
import { findSetOverlap } from './check-set-networks';
import { findOverlap } from './subnet-overlap';

test.each([
  [['192.168.1.5'], ['192.168.1.1'], [], undefined],
  [['10.100.0.5'], [], [], true],
  [['10.244.0.5', '2001:db8::5'], [], [], true],
  [['10.244.0.5', '192.168.1.5'], [], [], false],
  [['10.100.0.5'], [], ['192.168.1.5'], false],
  [['192.168.1.5'], ['10.96.0.1'], [], false],
])(
  'with the default subnets, the addresses %j, servers %j and static addresses %j are fatal: %s',
  (addresses, dependsOn, staticAddresses, isFatal) => {
    expect(findOverlap({ addresses, dependsOn }, { subnets: subnetsIn([]), staticAddresses })?.isFatal).toBe(
      isFatal,
    );
  },
);

test('one covered machine is fatal for a set that names it, and not for one that may get another', () => {
  const machines = ['10.100.0.5', '192.168.1.5'].map((id) => ({ id, addresses: [id], dependsOn: [] }));
  const sources = [
    { kind: 'machines', machineIds: machines.map(({ id }) => id) },
    { kind: 'class', className: 'a', size: 1 },
  ] as const;
  expect(sources.map((source) => findSetOverlap({ name: 'a', source }, machines, [])?.isFatal)).toEqual([
    true,
    false,
  ]);
});

test.each([
  ['cluster: {network: {podSubnets: [127.0.0.0/16]}}', 'CONFIG_BREAKS_CLUSTER cluster.network.podSubnets'],
  [
    'machine: {kubelet: {nodeIP: {validSubnets: [10.244.3.0/24]}}}',
    'CONFIG_BREAKS_CLUSTER machine.kubelet.nodeIP.validSubnets',
  ],
  [
    'cluster: {etcd: {advertisedSubnets: [10.100.0.0/24]}}',
    'CONFIG_BREAKS_CLUSTER cluster.etcd.advertisedSubnets',
  ],
  ['machine: {network: {nameservers: [10.96.0.10]}}', 'SUBNET_OVERLAP machine.network.nameservers.0'],
  [
    'apiVersion: v1alpha1, kind: LinkConfig, name: eth0, addresses: [{address: 10.100.0.5/24}]',
    'SUBNET_OVERLAP LinkConfig.addresses.0.address',
  ],
  [
    'machine: {registries: {mirrors: {a: {endpoints: ["http://10.96.9.9:5000"]}}}}',
    'SUBNET_OVERLAP machine.registries.mirrors.a.endpoints.0',
  ],
  [
    'machine: {kubelet: {nodeIP: {validSubnets: [10.0.0.0/8, "!10.244.0.0/16"]}, clusterDNS: [10.96.0.10]}}',
    undefined,
  ],
])('the patch {%s} is reported as %s', async (patch, expected) => {
  const { violations, warnings } = await checkOffline({
    text: `kind: Cluster\nname: a\nkubernetes: {version: v1.36.8}\ntalos: {version: v1.14.7}
patches: [{name: p, inline: {${patch}}}]\n---\nkind: ControlPlane\nmachineClass: {name: a, size: 1}`,
  });
  const found = [...violations, ...warnings].map(({ code, path }) => `${code} ${path.split(': ')[1]}`);
  expect(found).toEqual(expected === undefined ? [] : [expected]);
});

describe('a new machine at 192.168.1.200', () => {
  const network = { addresses: ['192.168.1.200'], dependsOn: ['10.96.5.1'] };
  const snapshotWith = (podSubnet: string) => {
    const patches = [{ name: 'p', content: `cluster: {network: {podSubnets: [${podSubnet}]}}` }];
    return aCluster(1)
      .with({ spec: { ...A_SPEC, patches } })
      .machine('a', 'maintenance')
      .seen('a', { network })
      .build();
  };

  test('gets no config while the pod subnet contains it, and the reason does not name its address', () => {
    const { steps, waiting } = planMachineConfigs(snapshotWith('192.168.0.0/16'));
    expect(steps).toEqual([]);
    expect(waiting).toMatchObject([
      { cause: 'NotInstallable', why: expect.stringMatching(/pod subnet 192\.168\.0\.0\/16.*podSubnets$/) },
    ]);
    expect(JSON.stringify(waiting)).not.toContain('1.200');
  });

  test('gets its config with another pod subnet, and a condition warns of its name server', () => {
    const snapshot = snapshotWith('172.20.0.0/16');
    expect(planMachineConfigs(snapshot).steps).toMatchObject([{ type: 'ApplyConfig' }]);
    expect(workloadNetworkCondition(snapshot)).toMatchObject({
      reason: 'AddressClash',
      message: expect.stringContaining('Service subnet 10.96.0.0/12'),
    });
  });
});
