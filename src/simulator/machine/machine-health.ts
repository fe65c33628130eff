import type { Machine } from './machine-environment';
import { extensionServices } from './services/extension-services';

export interface ServiceReport {
  readonly id: string;
  readonly state: 'Running' | 'Preparing' | 'Waiting' | 'Finished' | 'Failed';
  readonly healthy: boolean;
  /** The service has started, and its first health check is still to come. */
  readonly isUnchecked?: boolean;
  readonly message: string;
  /** When the service's health last changed. */
  readonly since?: Date;
}

export interface UnmetCondition {
  readonly name: string;
  readonly reason: string;
}

const ALWAYS = ['apid', 'containerd', 'machined', 'udevd'];

const running = (id: string): ServiceReport => ({
  id,
  state: 'Running',
  healthy: true,
  message: 'simulated',
});

export async function reportServices(machine: Machine): Promise<ServiceReport[]> {
  const services = ALWAYS.map(running);
  if (machine.config === undefined) {
    return services;
  }
  services.push(
    running('cri'),
    reportKubelet(machine),
    ...reportExtensions(machine),
    ...(machine.isSandboxed ? [running('sandboxd')] : []),
  );
  if (machine.etcd !== undefined) {
    services.push(running('trustd'), await reportEtcd(machine));
  }
  const blocker = machine.bootBlocker;
  const blocked = ['kubelet', 'etcd', ...(blocker?.cause === 'time' ? ['trustd'] : [])];
  return services
    .map((service) =>
      blocker && blocked.includes(service.id)
        ? { id: service.id, state: blocker.state, healthy: false, message: blocker.message }
        : service,
    )
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** An extension service has no health check. */
const reportExtensions = (machine: Machine): ServiceReport[] =>
  extensionServices(machine).map(({ id, waitsFor }) => ({
    id,
    state: waitsFor === undefined ? 'Running' : 'Waiting',
    healthy: false,
    isUnchecked: true,
    message: waitsFor === undefined ? 'simulated' : `Waiting for ${waitsFor}`,
  }));

function reportKubelet({ kube }: Machine): ServiceReport {
  const health = kube?.kubeletHealthy ?? true;
  const since = kube && { since: kube.kubeletSince };
  return {
    ...running('kubelet'),
    ...since,
    healthy: health === true,
    isUnchecked: health === 'unknown',
    state: health === false ? 'Preparing' : 'Running',
  };
}

async function reportEtcd({ etcd }: Machine): Promise<ServiceReport> {
  const state = etcd?.state ?? 'Waiting';
  const down = (message: string): ServiceReport => ({ id: 'etcd', state, healthy: false, message });
  if (etcd?.member === undefined) {
    return down(state === 'Preparing' ? 'Waiting for etcd to be bootstrapped or joined' : 'not running');
  }
  try {
    const { leader, isLearner, errors } = await etcd.member.status();
    if (leader === 0n) {
      return down(errors[0] ?? 'etcdserver: no leader');
    }
    return isLearner ? down('etcd member is a learner') : { ...running('etcd'), state };
  } catch (error) {
    return down((error as Error).message);
  }
}

/** Conditions are evaluated only while booting or running. In other stages Talos reports ready. */
export async function unmetConditions(machine: Machine): Promise<UnmetCondition[]> {
  if (machine.stage !== 'booting' && machine.stage !== 'running') {
    return [];
  }
  const unmet: UnmetCondition[] = [];
  if (machine.bootBlocker?.cause === 'time') {
    unmet.push({ name: 'time', reason: 'time is not synced' });
  }
  const unhealthy = (await reportServices(machine))
    .filter(({ id, healthy }) => !healthy && !id.startsWith('ext-'))
    .map((service) => service.id);
  if (unhealthy.length > 0) {
    unmet.push({ name: 'services', reason: `${unhealthy.join(', ')} not healthy` });
  }
  const { config, kube } = machine;
  // Talos checks only the statuses that exist: with none, this condition is met.
  const problems = (kube?.staticPods() ?? [])
    .filter((pod) => !pod.ready)
    .map(
      ({ name, phase }) =>
        `kube-system/${name}-${machine.hostname} ${phase === 'Pending' ? 'pending' : 'not ready'}`,
    );
  if (problems.length > 0) {
    unmet.push({ name: 'staticPods', reason: problems.join(', ') });
  }
  if (config !== undefined && !config.skipNodeRegistration) {
    const node = await kube?.nodeState();
    if (node?.ready !== true) {
      const problem = node === undefined ? 'status is not available yet' : 'is not ready';
      unmet.push({ name: 'nodeReady', reason: `node "${machine.hostname}" ${problem}` });
    }
  }
  return unmet;
}
