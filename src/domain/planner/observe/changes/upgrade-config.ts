import type { SentComponent } from '../../model/stored/machine-upgrade';

/** Whether a Kubernetes upgrade is recorded for a machine, which has neither acknowledged nor refused its config. */
export const awaitsUpgradeConfig = (
  sent: SentComponent | undefined,
  configAppliedAt: Date | undefined,
): boolean =>
  sent !== undefined &&
  sent.failure !== 'ComponentRefused' &&
  (configAppliedAt === undefined || configAppliedAt < sent.sentAt);
