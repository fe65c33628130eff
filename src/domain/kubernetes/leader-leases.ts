/** The leases that the leading controller manager and scheduler hold. */
import { z } from 'zod';
import type { Stored } from '../shared/stored';
import { COMPONENT_NAMES } from './components';

export const ELECTED_COMPONENTS: readonly string[] = [
  COMPONENT_NAMES.controllerManager,
  COMPONENT_NAMES.scheduler,
];

export interface LeaseRef {
  readonly namespace: string;
  readonly name: string;
}

export interface LeaseSpec {
  readonly holderIdentity?: string | undefined;
  readonly renewTime?: string | undefined;
  readonly leaseDurationSeconds?: number | undefined;
}

const ResourceName = z.string().regex(/^[\w.-]+$/);

/** The section `leaderElection` of a scheduler's config file. */
export const ElectionConfig = z.object({
  resourceName: ResourceName.optional(),
  resourceNamespace: ResourceName.optional(),
});
export type ElectionConfig = Stored<typeof ElectionConfig>;

/** Finds a component's lease. The flags in the text of its pod override its config. Undefined if leader election is off. */
export function leaseOf(component: string, pod: string, config: ElectionConfig = {}): LeaseRef | undefined {
  const flag = (name: string): string | undefined => new RegExp(`--${name}=([\\w.-]+)`).exec(pod)?.[1];
  return /^(false|f|0)$/i.test(flag('leader-elect') ?? '')
    ? undefined
    : {
        namespace: flag('leader-elect-resource-namespace') ?? config.resourceNamespace ?? 'kube-system',
        name: flag('leader-elect-resource-name') ?? config.resourceName ?? component,
      };
}

/** A lease outlives its holder, and a backup brings back old ones, so it counts only until it expires. */
export const isHeld = (
  { holderIdentity = '', renewTime = '', leaseDurationSeconds = 0 }: LeaseSpec,
  now: Date,
): boolean => holderIdentity !== '' && now.getTime() - Date.parse(renewTime) <= leaseDurationSeconds * 1000;

/** The holder of a leader lease. Its identity is its machine's hostname, `_`, and a UUID that each process draws anew. */
export const LeaseFact = z.object({
  hostname: z.string(),
  process: z.string(),
  /** When the holder last renewed it, by the holder's clock. Only a change of this value means something. */
  renewal: z.string(),
});
export type LeaseFact = Stored<typeof LeaseFact>;

export function holderOf({ holderIdentity = '', renewTime = '' }: LeaseSpec): LeaseFact {
  const [hostname = '', process = ''] = holderIdentity.split(/_(?=[^_]*$)/);
  return { hostname, process, renewal: renewTime };
}
