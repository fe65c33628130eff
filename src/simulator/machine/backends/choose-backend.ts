/**
 * A cluster keeps its backend for life, because the two store objects differently. The choice is kept in the cluster's
 * etcd, so it follows the data to new members, backups and other installations.
 */
import { status } from '@grpc/grpc-js';
import { unlessAborted } from '../../../platform/plumbing/unless-aborted';
import type { NodeConfig } from '../../config/node-config';
import type { RunningEtcdMember } from '../../etcd/etcd-engine';
import type { BackendChoice } from './kube-backend';
import { clusterTopic, type MachineEnvironment, type Machine } from '../machine-environment';
import { pause } from '../notifier';
import { TalosError } from '../api/talos-error';

const CHOICE_KEY = '/quorate-simulator/kubernetes-backend';
const RETRY_MS = 500;

const simulated = (reason: string): BackendChoice => ({ kind: 'simulated', reason });
const FORCED = simulated('it was created with SIMULATOR_KUBERNETES=simulated');

/** Waits for etcd quorum on a control plane, and for a control plane on a worker. */
export async function chooseBackend(
  machine: Machine,
  config: NodeConfig,
  signal: AbortSignal,
): Promise<BackendChoice> {
  const { world, etcd } = machine;
  const topic = clusterTopic(config);
  for (;;) {
    signal.throwIfAborted();
    const seen = world.notifier.version(topic);
    try {
      const choice =
        etcd === undefined
          ? choiceOfPeers(machine, config)
          : await unlessAborted(readOrDecide(world, config, etcd.requireMember()), signal);
      if (choice !== undefined) {
        return choice;
      }
      await world.notifier.wait(topic, seen, signal);
    } catch {
      // No quorum yet, or another member recorded its choice first.
      await pause(RETRY_MS, signal);
    }
  }
}

/** Refuses the first config of a control plane whose real processes would not fit into the host's memory. */
export async function reserveMemory(machine: Machine, config: NodeConfig): Promise<void> {
  const { world, record } = machine;
  if (config.role !== 'controlplane') {
    return;
  }
  const expected = world.kubernetes === 'auto' ? world.engine.kind : 'simulated';
  const chosen = choiceOfPeers(machine, config);
  if ((chosen?.kind ?? expected) !== 'real') {
    return;
  }
  try {
    world.memory.reserve(record.ref);
  } catch (error) {
    // Look for binaries only now, because a download would delay every first config.
    if ((chosen ?? (await chooseByBinaries(world, config))).kind === 'simulated') {
      return;
    }
    world.warn(`cluster ${config.clusterName}: ${(error as Error).message}`);
    throw new TalosError(status.RESOURCE_EXHAUSTED, (error as Error).message);
  }
}

const choiceOfPeers = (machine: Machine, config: NodeConfig): BackendChoice | undefined =>
  machine.world.controlPlanes(config, machine).flatMap(({ kube }) => kube?.backend?.choice ?? [])[0];

const chooseByBinaries = (world: MachineEnvironment, config: NodeConfig): Promise<BackendChoice> =>
  world.binaries.kubernetes(config.components['kube-apiserver']).then(
    (): BackendChoice => ({ kind: 'real' }),
    (error: unknown) => simulated((error as Error).message),
  );

async function readOrDecide(
  world: MachineEnvironment,
  config: NodeConfig,
  { kind, store }: RunningEtcdMember,
): Promise<BackendChoice> {
  if (kind === 'modelled') {
    return simulated('its etcd is simulated (no etcd binary at its creation, or SIMULATOR_ETCD=modelled)');
  }
  const recorded = await store.get(CHOICE_KEY);
  if (recorded !== undefined) {
    return JSON.parse(recorded.value) as BackendChoice;
  }
  // The simulated API stores JSON; a real API server stores protobuf.
  const existing = await store.get('/registry/namespaces/default');
  if (existing !== undefined) {
    return existing.value.startsWith('{')
      ? simulated('it was created before Quorate ran real API servers')
      : { kind: 'real' };
  }
  const choice = world.kubernetes === 'simulated' ? FORCED : await chooseByBinaries(world, config);
  await store.put(CHOICE_KEY, JSON.stringify(choice), 0);
  return choice;
}
