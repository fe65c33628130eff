/** Gives a provider of the platform an alias, drains it, declares it lost or deletes it. */
import { TextInput } from '@mantine/core';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DrainProvider } from '../moves/provider-drain';
import { DeclareLost } from '../moves/provider-loss';

export function PlacementButtons({ provider }: { provider: string }) {
  const refused = useRefusals(PLATFORM);
  return (
    <>
      <ConfirmButton
        look="section"
        refused={refused('placement', 'update')}
        title={`Point an alias at ${provider}`}
        label="Point alias"
        initial={{ alias: 'default' }}
        act={({ values: { alias } }) =>
          api.PUT('/api/v1/fleet/provider-aliases/{name}', {
            params: { path: { name: alias } },
            body: { provider },
          })
        }
      >
        {({ field }) => (
          <TextInput
            data-autofocus
            required
            label="Alias"
            description="New clusters and standbys with this alias go to the provider. Existing control planes stay until they are moved."
            {...field('alias')}
          />
        )}
      </ConfirmButton>
      <DrainProvider provider={provider} />
      <DeclareLost provider={provider} />
      <ConfirmButton
        look="section"
        isDanger
        refused={refused('placement', 'delete')}
        title={`Delete the provider ${provider}`}
        label="Delete"
        act={() => api.DELETE('/api/v1/fleet/providers/{name}', { params: { path: { name: provider } } })}
      >
        <p>Its agents and join tokens are revoked. It must have no alias, offered class or machine.</p>
      </ConfirmButton>
    </>
  );
}
