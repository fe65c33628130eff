/** Builds a machine's history from a series of probes, as the reconciler does. */
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import { remember, type Known } from '../../src/domain/machines/machine-history';
import { isGone } from '../../src/domain/machines/machine-presence';
import type { SnapshotBuilder } from './a-cluster';

const PROBE_SECONDS = 10;

/** How a machine's facts differ from those that it was built with, and for how many seconds. */
export type Phase = readonly [change: Partial<MachineFacts>, seconds: number];

export const UNREACHABLE = { contact: 'unreachable' } as const;

const UP = { state: 'Running', healthy: true };
export const TAILSCALE = { id: 'ext-tailscale', message: 'Waiting for extension service config' };
/** The boot waits for nothing but an extension service. */
export const WAITING: Partial<MachineFacts> = {
  stage: 'booting',
  services: { apid: UP, cri: UP, kubelet: UP, etcd: UP, trustd: UP },
  waitingServices: [TAILSCALE],
};

/** Takes a machine through the phases, with a probe every ten seconds. The last probe is now. */
export function probed(given: SnapshotBuilder, name: string, ...phases: readonly Phase[]): SnapshotBuilder {
  const { machines, now } = given.build();
  const machine = machines.find(({ id }) => id === name);
  if (machine?.facts === undefined) {
    throw new Error(`${name} has no facts`);
  }
  const { facts: usual, role } = machine;
  const probes = phases.flatMap(([change, seconds]) =>
    Array<MachineFacts>(1 + Math.floor(seconds / PROBE_SECONDS)).fill(
      change.contact === 'unreachable' ? { ...change, ...UNREACHABLE } : { ...usual, ...change },
    ),
  );
  const known = probes.reduce<Known>((earlier, facts, index) => {
    const factsAt = new Date(now.getTime() - (probes.length - 1 - index) * PROBE_SECONDS * 1000);
    return { facts, factsAt, history: remember({ ...machine, ...earlier }, facts, role, factsAt) };
  }, machine);
  return given.marked(name, { ...known, gone: isGone({ ...machine, ...known }) });
}
