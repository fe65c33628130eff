import { api } from '../../api/client';
import { type ButtonChoices, RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { sentence } from '../../ui/format';
import { useCluster } from '../clusters/cluster-context';

/** Retries a rollout. While clients use APIs that the new version removes, that is also the consent to break them. */
export function RetryButton(button: ButtonChoices) {
  const { tenant, cluster, found } = useCluster();
  const act = (): Promise<unknown> =>
    api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade:retry', {
      params: { path: { tenant, cluster } },
    });
  const dropped = found.conditions.find(({ reason }) => reason === 'DroppedApisInUse');
  return dropped === undefined ? (
    <RequestButton {...button} act={act}>
      Try again
    </RequestButton>
  ) : (
    <ConfirmButton {...button} title={`Upgrade ${cluster} anyway`} label="Upgrade anyway" isDanger act={act}>
      <p>{sentence(dropped.message)}</p>
      <p>Clients that still use these APIs will fail, and the upgrade cannot be rolled back.</p>
    </ConfirmButton>
  );
}
