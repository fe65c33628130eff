/** Executes Kubernetes upgrade steps. Each changes images in one machine's config, and is recorded first. */
import { allAt, COMPONENT_NAMES, type ComponentVersions } from '../../../domain/kubernetes/components';
import { DEPRECATED_APIS, findRemovedApis } from '../../../domain/kubernetes/removed-apis';
import {
  kubernetesImages,
  type ComponentImage,
} from '../../../domain/machine-config/render/kubernetes-images';
import { instancesOf } from '../../../domain/machines/component-instances';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { sentComponents, sentNames } from '../../../domain/planner/observe/changes/verify-components';
import { DomainError } from '../../../domain/shared/errors';
import { refuseIllegalComponent } from '../../../domain/versions/check-upgrade-call';
import type { MachineImage } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { normal, oneLine } from '../step-events';
import type { StepTools } from '../step-tools';
import { kubernetesOf } from './machine-kubernetes';
import { renderForMachine, appliedAt } from '../config/render-for-machine';
import { sendConfig } from '../config/send-config';
import { findMachine, findSet, targetOf } from '../step-target';
import type { MachineKubernetes, PulledImages } from '../../../domain/planner/model/stored/machine-upgrade';

const withVersions = (machine: MachineRow, versions: ComponentVersions): MachineRow => ({
  ...machine,
  kubernetes: { ...machine.kubernetes, versions },
});

const current = (rows: ClusterRows, machine: MachineRow): MachineKubernetes =>
  kubernetesOf(rows, findSet(rows, machine.setId).role, machine);

/** Pulls images for a Kubernetes upgrade. A failure is recorded, not thrown: nothing has changed on the machine yet. */
export async function pullImages(
  tools: StepTools,
  { machineId, version }: StepOf<'PullImages'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const { role } = findSet(rows, machine.setId);
  const next = await renderForMachine(tools, rows, withVersions(machine, allAt(role, version)), 'live');
  const images = kubernetesImages(next.text).filter(({ component }) => component !== 'proxy');
  const failure =
    findPinnedImage(images, version) ??
    (await tools.talos.pullImages(next.target, machine.facts?.talosVersion ?? '', images.map(placed)).then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof DomainError) {
          return oneLine(error.message);
        }
        throw error;
      },
    ));
  const dropped = role === 'control-plane' ? await findDropped(tools, rows, machine, version) : undefined;
  const pulled = {
    version,
    at: tools.now(),
    ...(failure !== undefined && { failure }),
    ...(dropped && { dropped }),
  };
  await tools.store.recordKubernetes(lease, machineId, { images: pulled });
}

/** Finds removed Kubernetes APIs that clients have used. Keeps when that was first seen, so that a retry can override it. */
async function findDropped(
  { nodes, now, ...tools }: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
  version: string,
): Promise<PulledImages['dropped']> {
  const target = await targetOf(tools, rows, machine);
  const names = findRemovedApis(await nodes.readMetrics(target, DEPRECATED_APIS), version);
  const before = machine.kubernetes?.images;
  const since = (before?.version === version ? before.dropped?.since : undefined) ?? now();
  return names.length === 0 ? undefined : { names, since };
}

const placed = ({ component, image }: ComponentImage): MachineImage => ({
  namespace: component === 'kubelet' ? 'kubelet' : 'cri',
  image,
});

/** Detects a patch that pins a Kubernetes component's image, so that it would never reach the target version. */
function findPinnedImage(images: readonly ComponentImage[], version: string): string | undefined {
  const fixed = images.find((one) => one.version !== version);
  return fixed && `a patch pins the image of ${COMPONENT_NAMES[fixed.component]}: ${fixed.image}`;
}

export async function upgradeComponent(
  tools: StepTools,
  upgrade: StepOf<'UpgradeComponent'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, now } = tools;
  const { machineId, component, others, from, to, replaces } = upgrade;
  const machine = findMachine(rows, machineId);
  const { versions: before } = current(rows, machine);
  const components = sentComponents(upgrade);
  for (const one of components) {
    const observed = machine.facts?.kubernetesVersions?.[one] ?? before[one] ?? from;
    refuseIllegalComponent({ observed, target: to, managed: rows.cluster.managed });
  }
  const versions = { ...before, ...Object.fromEntries(components.map((one) => [one, to])) };
  const sent = {
    component,
    ...(others && { others }),
    target: to,
    sentAt: now(),
    baseline: instancesOf(machine.facts),
    ...(replaces !== undefined && { replaces }),
  };
  const name = sentNames(upgrade);
  await store
    .withEvent(normal('UpgradeStarted', `${machine.hostname}: upgrading ${name} ${from} to ${to}`))
    .recordKubernetes(lease, machineId, { versions, sent }, to);
  const next = await renderForMachine(tools, rows, withVersions(machine, versions), 'live');
  const { outcome, message } = await sendConfig(tools, lease, next, 'live');
  if (outcome === 'applied') {
    return store.recordConfig(lease, machineId, appliedAt(next, now()));
  }
  const failure = 'ComponentRefused';
  const detail = `${machine.hostname}: rejected ${name} ${to}: ${oneLine(message)}`;
  await store
    .withEvent({ type: 'Warning', reason: failure, message: detail })
    .recordKubernetes(lease, machineId, { versions: before, sent: { ...sent, failure } });
}

/** Upgrades kube-proxy by recording its version. The normal config rollout sends it, and nothing restarts. */
export function upgradeKubeProxy(
  { store }: StepTools,
  { machineId, version }: StepOf<'UpgradeKubeProxy'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const versions = { ...current(rows, findMachine(rows, machineId)).versions, proxy: version };
  return store.recordKubernetes(lease, machineId, { versions }, version);
}

export function endComponent(
  { store }: StepTools,
  { machineId, failure, because }: StepOf<'EndComponent'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { hostname, kubernetes } = findMachine(rows, machineId);
  const sent = kubernetes?.sent;
  return store
    .withEvent({
      type: failure === null ? 'Normal' : 'Warning',
      reason: failure ?? 'ComponentUpgraded',
      message: `${hostname}: ${because}`,
    })
    .recordKubernetes(lease, machineId, {
      sent: failure === null || sent === undefined ? null : { ...sent, failure },
    });
}
