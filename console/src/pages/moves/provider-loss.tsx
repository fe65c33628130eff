/** Declares a provider of the platform lost, and shows or withdraws that declaration. */
import { Checkbox } from '@mantine/core';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { Moment } from '../../ui/time';
import { ProviderSelect } from './provider-select';

type Loss = NonNullable<Schemas['Provider']['loss']>;

export function DeclareLost({ provider }: { provider: string }) {
  return (
    <ConfirmButton
      look="section"
      isDanger
      refused={useRefusals(PLATFORM)('placement', 'update')}
      title={`Declare the provider ${provider} lost`}
      label="Declare lost"
      needsReason
      name={provider}
      initial={{ to: '' }}
      act={({ reason, values: { to } }) =>
        api.POST('/api/v1/fleet/providers/{name}:declare-lost', {
          params: { path: { name: provider } },
          body: { to, reason, confirm: provider, machinesAreOff: true },
        })
      }
    >
      {({ field }) => (
        <>
          <ProviderSelect
            description="Each cluster that is down is restored there, and loses all changes since its newest backup."
            {...field('to')}
          />
          <Checkbox required label="Its machines are off, or cut off from workers and clients" />
        </>
      )}
    </ConfirmButton>
  );
}

export function LossNotice({ provider, loss }: { provider: string; loss: Loss }) {
  return (
    <Notice
      tone="bad"
      action={
        <ConfirmButton
          look="section"
          refused={useRefusals(PLATFORM)('placement', 'update')}
          title={`Use the provider ${provider} again`}
          label="Withdraw"
          act={() =>
            api.POST('/api/v1/fleet/providers/{name}:withdraw-loss', { params: { path: { name: provider } } })
          }
        >
          <p>No further cluster is restored, and repairs may power its machines on again.</p>
        </ConfirmButton>
      }
    >
      <p>
        {loss.by} declared this provider lost at <Moment at={loss.at} />: {loss.reason}. Follow the restores
        at {loss.to} under <Link to="/platform/upgrades">Upgrades</Link>.
      </p>
    </Notice>
  );
}
