import { aCluster, T0 } from '../../../../test/support/a-cluster';
import { projectMachines } from './project-machines';

const stateOf = (...machine: Parameters<ReturnType<typeof aCluster>['machine']>): string | undefined =>
  projectMachines(
    aCluster(1)
      .machine(...machine)
      .build(),
  )[0]?.state;

describe('the state of a machine', () => {
  test('is no fault while it installs: it is silent then', () => {
    expect(stateOf('a', 'installing', { configAppliedAt: T0 })).toBe('Installing');
  });

  test('is one when a machine that was healthy falls silent', () => {
    expect(stateOf('a', 'down', { configAppliedAt: T0, history: { healthyAt: T0 } })).toBe('Unreachable');
  });
});

test('the Kubernetes of a machine is the oldest that a part of it runs: an upgrade is seen part by part', () => {
  const kubernetesVersions = { apiserver: '1.36.3', scheduler: '1.35.10', kubelet: '1.35.9' };
  const snapshot = aCluster(1).machine('a', 'ready').build();
  const machines = snapshot.machines.map((machine) => ({
    ...machine,
    facts: { contact: 'configured' as const, ...machine.facts, kubernetesVersions },
  }));
  expect(projectMachines({ ...snapshot, machines })[0]?.kubernetesVersion).toBe('1.35.9');
});
