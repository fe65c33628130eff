import { aCluster, T0 } from '../../../../test/support/a-cluster';
import { projectMachines } from './project-machines';

const stateOf = (...machine: Parameters<ReturnType<typeof aCluster>['machine']>): string | undefined =>
  projectMachines(
    aCluster(1)
      .machine(...machine)
      .build(),
  )[0]?.state;

describe('the state of a machine', () => {
  test('shows no problem while the machine is unreachable during installation', () => {
    expect(stateOf('a', 'installing', { configAppliedAt: T0 })).toBe('Installing');
  });

  test('shows a problem when a healthy machine becomes unreachable', () => {
    expect(stateOf('a', 'down', { configAppliedAt: T0, history: { healthyAt: T0 } })).toBe('Unreachable');
  });
});

test('a machine shows the version of its oldest Kubernetes component', () => {
  const kubernetesVersions = { apiserver: '1.36.3', scheduler: '1.35.10', kubelet: '1.35.9' };
  const snapshot = aCluster(1).machine('a', 'ready').build();
  const machines = snapshot.machines.map((machine) => ({
    ...machine,
    facts: { contact: 'configured' as const, ...machine.facts, kubernetesVersions },
  }));
  expect(projectMachines({ ...snapshot, machines })[0]?.kubernetesVersion).toBe('1.35.9');
});
