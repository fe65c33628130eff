/** Describes the upgrades, images and configs that a change rolls out to the machines that stay. */
import { counted } from '../shared/counted';
import { describeSet } from '../shared/display-labels';
import { sameVersion } from '../versions/parse-version';
import { talosHas } from '../versions/talos-capabilities';
import { apiDowntime } from './api-downtime';
import type { ImageChange } from '../schematic/list-image-changes';
import {
  listNewImages,
  listUpgradeActions,
  replacesControlPlane,
  withActions,
  type GroupWithAction,
  type PreviewedChange,
} from './machine-actions';
import type { ConfigGroup } from './preview-configs';

const NEEDS_NTS =
  'From Talos 1.14, a machine without a time server from a patch or DHCP must reach time.cloudflare.com on TCP 4460 and UDP 123, or it does not finish booting';

export function describeRollout(change: PreviewedChange, configs: readonly ConfigGroup[]): string[] {
  const { before, after } = change;
  const upgradesTalos = !sameVersion(before.talosVersion, after.talosVersion);
  const upgradesKubernetes = !sameVersion(before.kubernetesVersion, after.kubernetesVersion);
  const needsNts =
    talosHas('defaultsToNts', after.talosVersion) && !talosHas('defaultsToNts', before.talosVersion);
  const groups = withActions(change, configs);
  const downtime = apiDowntime(change, groups);
  return [
    ...(upgradesTalos ? [talosUpgrade(change)] : []),
    ...(needsNts ? [NEEDS_NTS] : []),
    ...listNewImages(change).map((image) => reimaging(image, upgradesTalos)),
    ...(upgradesKubernetes ? [kubernetesUpgrade(change, groups)] : []),
    ...(upgradesTalos || upgradesKubernetes ? lockedMachines(change) : skippedMachines(groups)),
    ...groups.flatMap((group) => configChange(group, upgradesTalos)),
    ...(downtime === undefined ? [] : [downtime]),
  ];
}

function talosUpgrade(change: PreviewedChange): string {
  const { before, after } = change;
  const workers = after.workers.map(({ name }) => name).sort();
  const pools = `${workers.length === 1 ? 'pool' : 'pools'} ${workers.join(', ')}`;
  const then = workers.length > 0 ? `, then ${pools}` : '';
  const how = replacesControlPlane(change)
    ? `a new machine replaces the control plane's, at no extra cost${then && `; then each worker of ${pools} reboots once`}`
    : `each machine reboots once; the control plane first, one machine at a time, the etcd leader last${then}`;
  return `Talos ${before.talosVersion} to ${after.talosVersion}: ${how}`;
}

function reimaging({ machineSet, machine, image }: ImageChange, upgradesTalos: boolean): string {
  const who = machine ?? describeSet(machineSet);
  const holds = [...(image?.extensions ?? []), ...(image?.kernelArgs ?? [])].join(', ');
  const how = upgradesTalos ? 'as part of the Talos upgrade' : 'with a reboot';
  return `${who}: upgraded to an image with ${holds === '' ? 'no customizations' : holds}, ${how}`;
}

function kubernetesUpgrade(change: PreviewedChange, groups: readonly GroupWithAction[]): string {
  const { before, after } = change;
  // A machine can still be due for an earlier Talos upgrade.
  const actions = [...groups.map(({ action }) => action), ...listUpgradeActions(change).values()];
  const reboots = actions.includes('reboot') ? 'no further reboot' : 'no machine reboots';
  return `Kubernetes ${before.kubernetesVersion} to ${after.kubernetesVersion}: ${reboots}; the control plane's components restart one machine at a time, then the workers' kubelets; kube-proxy follows the control plane`;
}

function lockedMachines(change: PreviewedChange): string[] {
  const names = [...listUpgradeActions(change)]
    .filter(([, action]) => action === 'skip')
    .map(([name]) => name);
  return names.length === 0 ? [] : [`${names.join(', ')}: not upgraded until unlocked`];
}

function skippedMachines(groups: readonly GroupWithAction[]): string[] {
  const names = groups.flatMap(({ skipped }) => skipped);
  return names.length === 0 ? [] : [`${names.join(', ')}: not changed until unlocked`];
}

/** The config gets no line of its own if an upgrade does more to the same machines. */
function configChange(
  { machineSet, machine, effect, action, reboot, machines, skipped, added, role }: GroupWithAction,
  upgradesTalos: boolean,
): string[] {
  const changed = machines - added - skipped.length;
  if (changed <= 0) {
    return [];
  }
  const who = machine ?? `${counted(changed, 'machine')} of ${describeSet(machineSet)}`;
  if (action === 'live') {
    return [`${who}: config changed without a reboot`];
  }
  if (action !== 'reboot' || effect !== 'reboot') {
    return [];
  }
  const pace =
    role === 'worker' ? "as the pool's updateStrategy allows" : 'one control-plane machine at a time';
  return [
    `${who}: ${upgradesTalos ? 'another reboot' : 'reboot'} for ${reboot.join(', ') || 'the changed config'}, ${pace}`,
  ];
}
