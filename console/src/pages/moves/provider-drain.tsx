/** Moves all control planes of a provider to another, in stages. */
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ProviderSelect } from './provider-select';

export function DrainProvider({ provider }: { provider: string }) {
  const refused = useRefusals(PLATFORM);
  return (
    <ConfirmButton
      look="section"
      refused={refused('placement', 'update')}
      title={`Drain the provider ${provider}`}
      label="Drain"
      needsReason
      initial={{ to: '' }}
      act={({ reason, values }) =>
        api.POST('/api/v1/fleet/providers/{name}:drain', {
          params: { path: { name: provider } },
          body: { ...values, reason },
        })
      }
    >
      {({ field }) => (
        <ProviderSelect
          description="One control plane moves first, then a tenth, then the rest, each in its maintenance window. Follow the drain under Upgrades."
          {...field('to')}
        />
      )}
    </ConfirmButton>
  );
}
