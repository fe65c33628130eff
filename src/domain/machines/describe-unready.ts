import { COMPONENT_NAMES } from '../kubernetes/components';
import { talosHas } from '../versions/talos-capabilities';
import type { MachineFacts } from './machine-facts';

const CONDITIONS = new Map([
  ['staticPods', 'the control-plane pods'],
  ['nodeReady', 'the node'],
  ['services', 'its services'],
  ['network', 'the network'],
]);

/** The Talos services without which a machine cannot become ready, each before those that need it. */
const SERVICES = ['cri', 'kubelet', 'etcd'];

/** The back-off after five crashes in a row. An ordinary boot causes up to four. */
const CRASH_LOOP_SECONDS = 160;

export const describeTimeWait = ({ talosVersion = '' }: Pick<MachineFacts, 'talosVersion'>): string =>
  `waiting for time synchronization, which needs UDP 123${talosHas('defaultsToNts', talosVersion) ? ", and TCP 4460 to Talos's default time server" : ''}`;

/** Says what Talos is waiting for, or which component keeps it from becoming ready. Undefined if it does not say. */
export function describeUnready(facts: MachineFacts): string | undefined {
  const { unmetConditions = [], containers = {} } = facts;
  if (facts.apiServerRejectsFlags === true) {
    return `kube-apiserver keeps crashing: ${facts.apiServerError ?? 'one of its flags is invalid'}`;
  }
  const talosFault = describeTalosFault(facts);
  if (talosFault !== undefined) {
    return talosFault;
  }
  const down = findDownComponents(facts);
  const crashing = Object.entries(containers)
    .filter(([, one]) => (one.backOffSeconds ?? 0) >= CRASH_LOOP_SECONDS)
    .map(([name]) => name)
    .find((name) => facts.kubernetesReady === true || down.includes(name));
  if (crashing !== undefined) {
    return `${crashing} keeps crashing; see quorate cluster logs`;
  }
  if (down.length > 0) {
    return `${down.join(' and ')} ${down.length === 1 ? 'is' : 'are'} not ready`;
  }
  const awaited = unmetConditions.map((name) => CONDITIONS.get(name) ?? name);
  return awaited.length === 0 ? undefined : `waiting for ${awaited.join(' and ')}`;
}

/** Says what keeps Talos from running Kubernetes at all. The state of the components says nothing meanwhile. */
export function describeTalosFault(facts: MachineFacts): string | undefined {
  const { unmetConditions = [], services = {} } = facts;
  // etcd and the kubelet wait for the time, so their state says nothing yet.
  if (unmetConditions.includes('time')) {
    return describeTimeWait(facts);
  }
  // A service that keeps exiting alternates between Running and Waiting, and is unhealthy in both.
  const failing = SERVICES.find((id) => services[id]?.healthy === false || services[id]?.state === 'Failed');
  return failing === undefined
    ? undefined
    : `its ${failing} service ${services[failing]?.state === 'Failed' ? 'has failed' : 'is not healthy'}`;
}

/** The API server fails as long as etcd is starting, and the others as long as the API server is, so those do not count. */
function findDownComponents({ kubernetesReady, etcd, staticPods = {} }: MachineFacts): string[] {
  if (kubernetesReady === true) {
    return Object.keys(staticPods).filter((name) => staticPods[name] === false);
  }
  return kubernetesReady === false && etcd?.leaderId !== undefined && !etcd.isLearner
    ? [COMPONENT_NAMES.apiServer]
    : [];
}
