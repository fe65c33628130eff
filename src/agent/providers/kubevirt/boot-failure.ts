/** Explains why a machine has not started, from the conditions of its objects. */
import { ProviderError } from '../../sdk/infra-provider';
import type { Resource } from './resources';

const RETRY = { retryAfterSeconds: 30 };

export function bootFailure(
  image: Resource | undefined,
  others: readonly (Resource | undefined)[],
): ProviderError | undefined {
  const conditions = [image, ...others].flatMap((object) => object?.status?.conditions ?? []);
  for (const { type, status, reason, message = '' } of conditions) {
    if (message.includes('exceeded quota')) {
      return new ProviderError('QUOTA_EXCEEDED', message, RETRY);
    }
    if (reason === 'Unschedulable') {
      return new ProviderError('CAPACITY_DEPLETED', `no host can run the machine: ${message}`, RETRY);
    }
    if (reason === 'ErrClaimNotValid') {
      const fix = 'check KUBEVIRT_STORAGE_CLASS, and set KUBEVIRT_ACCESS_MODE if CDI does not know the class';
      return new ProviderError('INVALID_CONFIG', `${fix}: ${message}`, RETRY);
    }
    if (['Failure=True', 'Synchronized=False'].includes(`${type}=${status}`) && reason === 'FailedCreate') {
      return new ProviderError('DEPENDENCY', `KubeVirt cannot start the machine: ${message}`, RETRY);
    }
  }
  return importFailure(image?.status);
}

/** CDI restarts a failing importer forever, so the phase alone does not show a failure. */
function importFailure({ phase, restartCount = 0, conditions = [] }: Resource['status'] = {}):
  | ProviderError
  | undefined {
  const stopped = conditions.find(({ type, status }) => type === 'Running' && status === 'False');
  const crashed = restartCount > 0 && stopped !== undefined && stopped.reason !== 'Completed';
  return phase === 'Failed' || (crashed && phase !== 'Succeeded')
    ? new ProviderError(
        'IMAGE_UNAVAILABLE',
        `cannot import the Talos image: ${stopped?.message ?? 'see its DataVolume'}`,
        RETRY,
      )
    : undefined;
}
