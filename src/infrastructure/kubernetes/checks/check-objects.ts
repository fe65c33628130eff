/** The fields that a check reads from Kubernetes objects. */
import { z } from 'zod';
import { CheckSettings, CONTAINERS, NodeName, SETTINGS_ANNOTATION } from '../../../domain/checks/check-job';
import type { CheckNode } from '../../../domain/checks/choose-workers';
import type { CheckPod, ContainerState } from '../../../domain/checks/pod-progress';
import { parseJson } from '../../../platform/plumbing/parse-json';

const text = z.string().default('');
const texts = z.record(z.string(), z.string()).default({});
const many = <T extends z.ZodType>(item: T): z.ZodType<z.output<T>[]> =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
const listOf = <T extends z.ZodType>(item: T): z.ZodType<z.output<T>[]> =>
  z.object({ items: many(item) }).transform(({ items }) => items);
const Ip = z.union([z.ipv4(), z.ipv6()]);
const Reason = z.object({ reason: text, message: text });
const TrueConditions = many(z.object({ type: text, status: text })).transform((all) =>
  all.flatMap(({ type, status }) => (status === 'True' ? [type] : [])),
);

export const Node = z
  .object({
    metadata: z.object({ name: NodeName, labels: texts }),
    spec: z
      .object({ unschedulable: z.boolean().optional(), taints: many(z.object({ effect: text })) })
      .optional(),
    status: z
      .object({ conditions: TrueConditions, nodeInfo: z.object({ osImage: text }).optional() })
      .optional(),
  })
  .transform(({ metadata, spec, status }): CheckNode => ({
    name: metadata.name,
    hasControlPlaneRole: 'node-role.kubernetes.io/control-plane' in metadata.labels,
    isReady: status?.conditions.includes('Ready') === true,
    isSchedulable:
      spec?.unschedulable !== true &&
      (spec?.taints ?? []).every(({ effect }) => effect === 'PreferNoSchedule'),
    osImage: status?.nodeInfo?.osImage ?? '',
  }));

/** The ready endpoints in a list of EndpointSlices. */
export const ReadyEndpoints = listOf(
  z.object({
    ports: many(z.object({ port: z.int().optional() })),
    endpoints: many(
      z.object({
        addresses: many(z.string()),
        nodeName: text,
        conditions: z.object({ ready: z.boolean().nullish() }).optional(),
      }),
    ),
  }),
).transform((slices) =>
  slices.flatMap(({ ports, endpoints }) =>
    endpoints
      .filter(({ conditions }) => conditions?.ready !== false)
      .map(({ addresses, nodeName }) => ({ host: addresses[0], port: ports[0]?.port, nodeName })),
  ),
);

export const Job = z
  .object({
    metadata: z.object({ annotations: texts }),
    status: z.object({ conditions: TrueConditions }).optional(),
  })
  .transform(({ metadata, status }) => ({
    settings: CheckSettings.safeParse(parseJson(metadata.annotations[SETTINGS_ANNOTATION] ?? '')).data,
    hasFailed: status?.conditions.includes('Failed') === true,
  }));

const State = z
  .object({
    waiting: Reason.optional(),
    running: z.object({}).optional(),
    terminated: Reason.extend({ finishedAt: z.string().nullish() }).optional(),
  })
  .transform(({ waiting, running, terminated }): ContainerState =>
    terminated === undefined
      ? { state: running === undefined ? 'waiting' : 'running', reason: '', message: '', ...waiting }
      : {
          state: 'terminated',
          ...terminated,
          finishedAt: Date.parse(terminated.finishedAt ?? '') || undefined,
        },
  );

export const Pods = listOf(
  z
    .object({
      metadata: z.object({ name: NodeName }),
      status: Reason.extend({
        phase: text,
        podIP: Ip.optional(),
        containerStatuses: many(z.object({ name: text, state: State })),
      }),
    })
    .transform(({ metadata, status }): CheckPod => {
      const { phase, reason, message, podIP, containerStatuses } = status;
      const stateOf = (container: string): ContainerState | undefined =>
        containerStatuses.find(({ name }) => name === container)?.state;
      return {
        name: metadata.name,
        ip: podIP,
        failure: phase === 'Failed' && reason !== '' ? { reason, message } : undefined,
        server: stateOf(CONTAINERS.server),
        probe: stateOf(CONTAINERS.probe),
      };
    }),
);

/** The names of an object's events end in their creation time, so the list is oldest first. */
export const Events = listOf(Reason);
