export const API_VERSIONS = {
  VirtualMachine: 'kubevirt.io/v1',
  VirtualMachineInstance: 'kubevirt.io/v1',
  DataVolume: 'cdi.kubevirt.io/v1beta1',
  NetworkPolicy: 'networking.k8s.io/v1',
  PodDisruptionBudget: 'policy/v1',
  Secret: 'v1',
} as const;
export type Kind = keyof typeof API_VERSIONS;

export const LABELS = {
  site: 'quorate.dev/site',
  request: 'quorate.dev/request',
  cluster: 'quorate.dev/cluster',
  /** Only members of a control plane have it. Its value is their cluster's ID. */
  controlPlane: 'quorate.dev/control-plane',
} as const;

export const ANNOTATIONS = {
  hostname: 'quorate.dev/hostname',
  zone: 'quorate.dev/zone',
  linked: 'quorate.dev/linked',
  /** The UID and address of the machine's first instance. */
  firstInstance: 'quorate.dev/first-instance',
  address: 'quorate.dev/address',
  keepUntil: 'quorate.dev/keep-until',
} as const;

export const machineName = (requestId: string): string => `talos-${requestId}`;
export const imageName = (machine: string): string => `${machine}-iso`;
export const dataDiskName = (machine: string): string => `${machine}-data`;

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface Resource {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly creationTimestamp?: Date;
    readonly deletionTimestamp?: Date;
    readonly labels?: Record<string, string>;
    readonly annotations?: Record<string, string>;
  };
  readonly spec?: { readonly runStrategy?: string };
  readonly status?: {
    readonly phase?: string;
    readonly printableStatus?: string;
    readonly nodeName?: string;
    readonly restartCount?: number;
    readonly conditions?: readonly Condition[];
    readonly interfaces?: readonly { readonly name?: string; readonly ipAddress?: string }[];
  };
}

export interface Manifest {
  readonly kind: Kind;
  readonly metadata: Pick<Resource['metadata'], 'name' | 'labels' | 'annotations'>;
  readonly spec?: object;
  readonly stringData?: Record<string, string>;
}

export const annotationOf = ({ metadata }: Resource, key: keyof typeof ANNOTATIONS): string | undefined =>
  metadata.annotations?.[ANNOTATIONS[key]];

export function addressOf(instance: Resource | undefined): string | undefined {
  const interfaces = instance?.status?.phase === 'Running' ? instance.status.interfaces : undefined;
  return interfaces?.find(({ name }) => name === 'default')?.ipAddress;
}
