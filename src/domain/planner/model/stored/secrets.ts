/** What a cluster stores about the rotation of its CAs. */
import { z } from 'zod';
import { RESTART_STAGES } from '../../../rotation/restart-stages';
import { Hold } from '../../../shared/hold';
import { RotationScope } from '../../../machine-config/secrets/secrets-bundle';
import { CredentialRecord } from '../../../rotation/credential-record';
import type { Stored } from '../../../shared/stored';

export const WorkloadRestart = z.object({
  /** The current stage; absent for the first. */
  stage: z.enum(RESTART_STAGES).optional(),
  /** When the current stage was first tried, or began to roll. */
  since: z.date(),
  triedAt: z.date(),
  /** The restart of kube-system workloads succeeded or was abandoned. */
  done: z.boolean(),
  failure: z.string().optional(),
  /** The workloads of the current stage that still replace their pods. */
  rolling: z.array(z.string()).optional(),
  /** Why some workloads of the earlier stages were not restarted. */
  skipped: z.array(z.string()).optional(),
});
export type WorkloadRestart = Stored<typeof WorkloadRestart>;

export const CaRotation = Hold.extend({
  /** The revision of the cluster's secrets at which it is complete. Absent until the rotation starts. */
  toRevision: z.number().optional(),
  /** When the new CAs may start issuing. Until then, users can fetch kubeconfigs that trust both the old and new CAs. */
  issueAfter: z.date().optional(),
  /** The request asked for a new discovery identity too. */
  replaceDiscoveryIdentity: z.boolean().optional(),
  /** The request asked for a new service-account signing key too. */
  replaceSigningKey: z.boolean().optional(),
  /** Since when the cluster's public issuer lists the new signing key. Only with workload identity. */
  keyPublishedAt: z.date().optional(),
  /** Since when every machine has the phase in which the new signing key signs. */
  switchedAt: z.date().optional(),
  /** Absent until the rotation starts, and if a release before 0.6.0 started it. */
  scope: RotationScope.optional(),
  /** All workers have the new trustd token and discovery identity, so the control plane may drop the old ones. */
  workersSwitched: z.literal(true).optional(),
  /** Absent if a release up to 0.6.0 accepted the request, because its preview promised that no machine reboots. */
  rebootsLeavingWorkers: z.literal(true).optional(),
  /** The hostnames of the workers that got new secrets, and were to leave during the rotation. */
  leavingRecipients: z.array(z.string()).optional(),
  restart: WorkloadRestart.optional(),
});

export interface CaRotationView extends Omit<Stored<typeof CaRotation>, 'toRevision'> {
  /** How many phases of the CA rotation remain. Absent until the rotation starts. */
  readonly turnsLeft?: number;
}

/** What a request may ask for besides the CAs and the machines' tokens. */
export type RotationOptions = Pick<CaRotationView, 'replaceDiscoveryIdentity' | 'replaceSigningKey'>;

/** The times from which a new signing key's waits count. */
export type KeyMilestone = 'keyPublishedAt' | 'switchedAt';

export type RotationProgress = Pick<
  CaRotationView,
  'restart' | 'workersSwitched' | 'leavingRecipients' | KeyMilestone
>;

export const SECRETS_COLUMNS = { credentials: CredentialRecord };
