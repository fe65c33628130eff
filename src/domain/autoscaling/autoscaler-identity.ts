/** How the autoscaler names its cluster and its machines. */
import { ROTATION_PHASES } from '../machine-config/secrets/rotate-cas';

export interface AutoscalerIdentity {
  readonly clusterId: string;
  /** The revision of the cluster's secrets when the certificate was issued. */
  readonly revision: number;
  /** How often the cluster had abandoned machines by then, if ever. */
  readonly abandonments?: number | undefined;
}

const URI =
  /^spiffe:\/\/quorate\/cluster\/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\/autoscaler\/(\d{1,9})(?:\/(\d{1,9}))?$/;

export const autoscalerUri = ({ clusterId, revision, abandonments }: AutoscalerIdentity): string =>
  `spiffe://quorate/cluster/${clusterId}/autoscaler/${revision}${abandonments === undefined ? '' : `/${abandonments}`}`;

export function readAutoscalerUri(uri: string): AutoscalerIdentity | undefined {
  const [, clusterId, revision, abandonments = '0'] = URI.exec(uri) ?? [];
  return clusterId === undefined
    ? undefined
    : { clusterId, revision: Number(revision), abandonments: Number(abandonments) };
}

/** The last phase of a CA rotation revokes the certificates from before it, as it does the cluster's own. */
export const isRevoked = ({ revision }: AutoscalerIdentity, secretsRevision: number): boolean =>
  revision <= secretsRevision - (secretsRevision % ROTATION_PHASES) - ROTATION_PHASES;

/** The autoscaler of an abandoned machine sees old Nodes and pods, and would remove workers that are needed. */
export const isAbandoned = ({ abandonments = 0 }: AutoscalerIdentity, times: number): boolean =>
  abandonments < times;

/** A Node's `spec.providerID`, and the ID of its instance. It names the machine request, which exists first. */
export const providerIdOf = (requestId: string): string => `quorate://${requestId}`;
