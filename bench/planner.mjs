// The planner alone, one snapshot -> one plan, and how its cost grows with the machines.
import { createRequire } from 'node:module';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { planCluster } = require('../dist/domain/planner/plan-cluster.js');

const SHAPE = { cpus: 2, memoryBytes: 4, diskBytes: 8 };

function snapshot(controlPlanes, workers) {
  const now = new Date('2026-01-01T00:00:00Z');
  const names = Array.from({ length: controlPlanes }, (_, i) => `cp-${i}`);
  const members = names.map((name) => ({ id: name, hostname: name, isLearner: false }));
  const set = (id, role, replicas) => ({
    id,
    name: id,
    role,
    replicas,
    sourceKind: role === 'worker' ? 'class' : 'managed',
    wantedMachineIds: [],
    retired: false,
    upgradeParallelism: 1,
    updateParallelism: 1,
    supply: { providerId: 'p', shape: SHAPE },
    requestSet: { id: `${id}-requests`, replicas, reshaped: false },
  });
  const machine = (name, setId, role) => ({
    id: name,
    setId,
    role,
    hostname: name,
    requestId: `request-${name}`,
    gone: false,
    factsAt: now,
    configHash: 'h',
    kubernetes: { versions: { kubelet: '1.36.3', ...(role === 'control-plane' && { apiServer: '1.36.3' }) } },
    desiredConfigHash: 'h',
    configAppliedAt: now,
    firstSeenAt: now,
    locked: false,
    history: { healthyAt: now },
    facts: {
      contact: 'configured',
      stage: 'running',
      ready: true,
      talosVersion: '1.13.9',
      bootId: 'boot',
      kubernetesReady: true,
      nodeReady: true,
      ...(role === 'control-plane' && {
        etcd: { memberId: name, members, leaderId: 'cp-0', isLearner: false, alarms: [] },
      }),
    },
  });
  const machines = [
    ...names.map((name) => machine(name, 'cps', 'control-plane')),
    ...Array.from({ length: workers }, (_, i) => machine(`w-${i}`, 'workers', 'worker')),
  ];
  return {
    now,
    machines,
    wanted: [],
    remediations: [],
    unregistered: [],
    manifests: [],
    affiliatesCleaned: false,
    cluster: {
      id: 'c',
      name: 'c',
      managed: true,
      generation: 1,
      spec: {
        talosVersion: '1.13.9',
        kubernetesVersion: '1.36.3',
        features: { backupIntervalSeconds: 0 },
        controlPlane: { source: { kind: 'managed', size: 'l' } },
        workers: [],
        machines: [],
      },
      strays: [],
      unprotectedUpgrade: false,
      hasSecrets: true,
      wasReady: true,
      bootstrapMachineId: 'cp-0',
      bootstrappedAt: now,
    },
    sets: [set('cps', 'control-plane', controlPlanes), set('workers', 'worker', workers)],
    requests: machines.map((m) => ({
      id: m.requestId,
      name: m.hostname,
      setId: m.setId,
      phase: 'Provisioned',
      createdAt: now,
      neverClaimed: false,
      givenUp: false,
      outdated: false,
      machineId: m.id,
    })),
  };
}

/** Milliseconds of one plan: the median of batches. No pass sees a snapshot twice, and what was found in one is kept. */
function cost(given, batchSize) {
  progress(`Planning for ${given.machines.length} machines`);
  const plan = () => planCluster({ ...given, machines: given.machines.map((one) => ({ ...one })) });
  for (let i = 0; i < 2 * batchSize; i += 1) plan();
  const samples = Array.from({ length: 15 }, () => {
    const start = performance.now();
    for (let i = 0; i < batchSize; i += 1) plan();
    return (performance.now() - start) / batchSize;
  });
  return median(samples);
}

export const SMOKE = { batchSize: 1 };

export function run({ batchSize = 100 } = {}) {
  const [small, large, largest] = [10, 100, 1000].map((workers) => cost(snapshot(5, workers), batchSize));
  const growth = largest / large / (1005 / 105);
  return [
    report('plan of 5 control planes and 10 workers', `${small.toFixed(3)} ms`),
    report('plan of 5 control planes and 100 workers', `${large.toFixed(3)} ms`, 'target < 2 ms'),
    report('cost from 105 to 1,005 machines, over linear growth', growth.toFixed(2), '1.0 is linear'),
  ];
}
