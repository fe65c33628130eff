/** Declares a provider of the platform lost, and shows or withdraws that declaration. */
import { Checkbox } from '@mantine/core';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { Moment } from '../../ui/time';
import { providerRolloutPath } from '../fleet-upgrades/rollout-title';
import { ProviderSelect } from './provider-select';
import { AliasNotice, ProviderPreview } from './provider-preview';

type Provider = Schemas['Provider'];

export function DeclareLost({ provider: { name: provider, aliases } }: { provider: Provider }) {
  return (
    <ConfirmButton
      look="section"
      isDanger
      refused={useRefusals(PLATFORM)('placement', 'update')}
      title={`Declare the provider ${provider} lost`}
      label="Declare lost"
      isWide
      needsReason="private"
      isBlocked={({ to }) => to === ''}
      name={provider}
      initial={{ to: '' }}
      act={({ reason, values: { to } }) =>
        api.POST('/api/v1/fleet/providers/{name}:declare-lost', {
          params: { path: { name: provider } },
          body: { to, reason, confirm: provider, machinesAreOff: true },
        })
      }
    >
      {({ field, values: { to } }) => (
        <>
          <Notice tone="bad">
            Each cluster that is down is restored at another provider, and loses all changes since its newest
            backup.
          </Notice>
          <ProviderSelect source={provider} {...field('to')} />
          <Checkbox required label="Its machines are off, or cut off from workers and clients" />
          {to === '' ? (
            <AliasNotice aliases={aliases} />
          ) : (
            <ProviderPreview provider={provider} action={{ action: 'declare-lost', to }} />
          )}
        </>
      )}
    </ConfirmButton>
  );
}

export function LossNotice({ provider: { name: provider, loss, rollout } }: { provider: Provider }) {
  const refused = useRefusals(PLATFORM)('placement', 'update');
  return loss === null ? null : (
    <Notice
      tone="bad"
      action={
        <ConfirmButton
          look="section"
          refused={refused}
          isWide
          title={`Use the provider ${provider} again`}
          label="Withdraw"
          act={() =>
            api.POST('/api/v1/fleet/providers/{name}:withdraw-loss', { params: { path: { name: provider } } })
          }
        >
          <p>No further cluster is restored, and repairs may power its machines on again.</p>
          <ProviderPreview provider={provider} action={{ action: 'withdraw-loss' }} />
        </ConfirmButton>
      }
    >
      <p>
        {loss.by} declared this provider lost at <Moment at={loss.at} />: {loss.reason}
      </p>
      {rollout !== null && (
        <p>
          <Link to={providerRolloutPath(provider, rollout.id)}>Recovery at {rollout.to}</Link>
          {rollout.message !== '' && `: ${rollout.message}`}
        </p>
      )}
    </Notice>
  );
}
