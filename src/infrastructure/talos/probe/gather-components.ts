/** Reads the Kubernetes components of a machine from Talos. This needs no Node and no mirror pod. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { COMPONENT_NAMES, COMPONENTS } from '../../../domain/kubernetes/components';
import { ElectionConfig } from '../../../domain/kubernetes/leader-leases';
import type { ContainerFact, MachineFacts } from '../../../domain/machines/machine-facts';
import { versionOfImage } from '../../../domain/machine-config/render/kubernetes-images';
import type { ContainerInfo } from '../../../generated/proto/talos/machine/machine';
import { containersOf, RUNNING } from './list-containers';
import { listResources, parseSpec, readResource, readResourceYaml } from '../read-resource';
import type { TalosConnection } from '../connection/talos-connection';

const STATIC_PODS = ['k8s', 'StaticPods.kubernetes.talos.dev'] as const;
export const STATIC_POD_STATUSES = ['k8s', 'StaticPodStatuses.kubernetes.talos.dev'] as const;
const SCHEDULER_CONFIG = [
  'controlplane',
  'SchedulerConfigs.kubernetes.talos.dev',
  COMPONENT_NAMES.scheduler,
] as const;

const SchedulerConfig = z.object({
  config: z.object({ leaderElection: ElectionConfig.optional() }).nullish(),
});
const KubeletSpec = z.object({ image: z.string() });
const Terminated = z.object({ exitCode: z.number(), finishedAt: z.string().nullish() }).optional();
const ContainerStatus = z.object({
  name: z.string(),
  image: z.string(),
  containerID: z.string().optional(),
  restartCount: z.number().default(0),
  state: z
    .object({
      running: z.unknown().optional(),
      waiting: z.object({ reason: z.string().optional(), message: z.string().optional() }).optional(),
      terminated: Terminated,
    })
    .optional(),
  lastState: z.object({ terminated: Terminated }).optional(),
});
const PodStatus = z.object({
  conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
  containerStatuses: z.array(ContainerStatus).default([]),
});

/** The control-plane pods as the kubelet last reported them. Other static pods are ignored. */
export async function staticPods(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'staticPods' | 'containers' | 'kubernetesVersions'>> {
  const pods = (await listResources(connection, STATIC_POD_STATUSES, deadline)).flatMap(({ id, yaml }) => {
    const component = COMPONENTS.find((one) => id.startsWith(`kube-system/${COMPONENT_NAMES[one]}-`));
    if (component === undefined) {
      return [];
    }
    const name = COMPONENT_NAMES[component];
    const { conditions, containerStatuses } = PodStatus.parse(parseSpec(yaml) ?? {});
    const ready = conditions.some((c) => c.type === 'Ready' && c.status === 'True');
    return [{ component, name, ready, container: containerStatuses.find((c) => c.name === name) }];
  });
  if (pods.length === 0) {
    return {};
  }
  const versions = pods.flatMap(({ component, container }) => {
    const version = versionOfImage(container?.image ?? '');
    return version === undefined ? [] : [[component, version] as const];
  });
  const containers = pods.flatMap(({ name, container }) =>
    container === undefined ? [] : [[name, containerFact(container)] as const],
  );
  return {
    staticPods: Object.fromEntries(pods.map(({ name, ready }) => [name, ready])),
    ...(containers.length > 0 && { containers: Object.fromEntries(containers) }),
    ...(versions.length > 0 && { kubernetesVersions: Object.fromEntries(versions) }),
  };
}

const containerFact = ({
  containerID,
  restartCount,
  state,
  lastState,
}: z.output<typeof ContainerStatus>): ContainerFact => ({
  ...(containerID !== undefined && { id: containerID.replace(/^\w+:\/\//, '').slice(0, 12) }),
  restarts: restartCount,
  ...(state?.waiting?.reason !== undefined && { waiting: state.waiting.reason }),
  ...backOffOf(state?.waiting?.message),
  ...killOf(state?.terminated ?? lastState?.terminated),
});

const SIGKILL_EXIT_CODE = 137;

const killOf = (end: z.output<typeof Terminated>): Pick<ContainerFact, 'killedAt'> =>
  end?.exitCode === SIGKILL_EXIT_CODE && end.finishedAt ? { killedAt: end.finishedAt } : {};

/** The kubelet gives no reason while a container starts. Any other, such as a failed pull, is a failure of its own. */
const awaitsRestart = (waiting: string | undefined): boolean =>
  waiting === undefined || waiting === 'CrashLoopBackOff';

/** Whether a container of the pod was killed when it last ended, and none is down for another reason. */
export async function isDownByKill(
  connection: TalosConnection,
  idPrefix: string,
  deadline: number,
): Promise<boolean> {
  const pods = await listResources(connection, STATIC_POD_STATUSES, deadline);
  const containers = pods
    .filter(({ id }) => id.startsWith(idPrefix))
    .flatMap(({ yaml }) => PodStatus.parse(parseSpec(yaml) ?? {}).containerStatuses);
  const wasKilled = (container: z.output<typeof ContainerStatus>): boolean =>
    containerFact(container).killedAt !== undefined && awaitsRestart(container.state?.waiting?.reason);
  return (
    containers.some(wasKilled) &&
    containers.every((one) => one.state?.running !== undefined || wasKilled(one))
  );
}

/** Parses a message such as `back-off 2m40s restarting failed container`. */
export function backOffOf(message = ''): Pick<ContainerFact, 'backOffSeconds'> {
  const [found, minutes = 0, seconds] = /^back-off (?:(\d+)m)?(\d+)s /.exec(message) ?? [];
  return found === undefined ? {} : { backOffSeconds: 60 * Number(minutes) + Number(seconds) };
}

export function runningContainers(
  all: readonly ContainerInfo[],
  { nodeName, staticPodSpecs }: MachineFacts,
): Pick<MachineFacts, 'runningContainers'> {
  if (nodeName === undefined || staticPodSpecs === undefined) {
    return {};
  }
  const idsOf = (name: string): string[] =>
    containersOf(all, name, nodeName)
      .filter(({ status }) => status === RUNNING)
      .map(({ id }) => id.slice(id.lastIndexOf(':') + 1));
  return {
    runningContainers: Object.fromEntries(Object.keys(staticPodSpecs).map((name) => [name, idsOf(name)])),
  };
}

interface OfferedPod {
  readonly id: string;
  readonly yaml: string;
  /** The scheduler's config is a file, so the pod does not show it. */
  readonly election?: ElectionConfig | undefined;
}

/** The static pods that Talos offers to the kubelet, or undefined if it did not list them. */
export type OfferedPods = readonly OfferedPod[] | undefined;

export async function listOfferedPods(connection: TalosConnection, deadline: number): Promise<OfferedPods> {
  const [pods, election] = await Promise.all([
    listResources(connection, STATIC_PODS, deadline).catch(() => undefined),
    readResource(connection, SCHEDULER_CONFIG, deadline)
      .then((spec) => SchedulerConfig.parse(spec).config?.leaderElection)
      .catch(() => undefined),
  ]);
  return pods?.map((pod) => (pod.id === COMPONENT_NAMES.scheduler ? { ...pod, election } : pod));
}

/** The offered pods change as soon as a config is applied. */
export function staticPodSpecs(offered: OfferedPods = []): Pick<MachineFacts, 'staticPodSpecs'> {
  const specs = offered.filter(({ id }) => COMPONENTS.some((one) => COMPONENT_NAMES[one] === id));
  return specs.length === 0
    ? {}
    : { staticPodSpecs: Object.fromEntries(specs.map(({ id, yaml }) => [id, digest(yaml)])) };
}

/** The kubelet spec that Talos wants to run. The service status says whether it does. */
export async function kubeletSpec(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'kubernetesVersions' | 'kubeletSpec'>> {
  const id = ['k8s', 'KubeletSpecs.kubernetes.talos.dev', 'kubelet'] as const;
  const yaml = await readResourceYaml(connection, id, deadline);
  const kubelet = versionOfImage(KubeletSpec.parse(parseSpec(yaml)).image);
  return { kubeletSpec: digest(yaml), ...(kubelet !== undefined && { kubernetesVersions: { kubelet } }) };
}

const digest = (yaml: string): string => createHash('sha256').update(yaml).digest('hex').slice(0, 16);
