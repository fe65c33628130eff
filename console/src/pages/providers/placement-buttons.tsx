/** Gives a provider of the platform an alias, drains it, declares it lost or deletes it. */
import { TextInput } from '@mantine/core';
import { useNavigate } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DrainProvider } from '../moves/provider-drain';
import { DeclareLost } from '../moves/provider-loss';
import { ProviderPreview } from '../moves/provider-preview';

const IS_ALIAS = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** A provider of workers can only be deleted, and a lost one takes no alias and cannot be drained. */
export function PlacementButtons({ provider: found }: { provider: Schemas['Provider'] }) {
  const refused = useRefusals(PLATFORM);
  const navigate = useNavigate();
  const { name: provider, machineClasses, loss } = found;
  const isForControlPlanes = machineClasses.length === 0;
  return (
    <>
      {isForControlPlanes && loss === null && (
        <>
          <ConfirmButton
            look="section"
            refused={refused('placement', 'update')}
            title={`Point an alias at ${provider}`}
            label="Point alias"
            isWide
            initial={{ alias: 'default' }}
            act={({ values: { alias } }) =>
              api.PUT('/api/v1/fleet/provider-aliases/{name}', {
                params: { path: { name: alias } },
                body: { provider },
              })
            }
          >
            {({ field, values: { alias } }) => (
              <>
                <TextInput
                  data-autofocus
                  required
                  label="Alias"
                  description="New clusters and standbys with this alias go to the provider. Existing control planes stay until they are moved."
                  {...field('alias')}
                />
                {IS_ALIAS.test(alias) && (
                  <ProviderPreview provider={provider} action={{ action: 'alias', alias }} />
                )}
              </>
            )}
          </ConfirmButton>
          <DrainProvider provider={found} />
        </>
      )}
      {isForControlPlanes && <DeclareLost provider={found} />}
      <ConfirmButton
        look="section"
        isDanger
        refused={refused('placement', 'delete')}
        title={`Delete the provider ${provider}`}
        label="Delete"
        isWide
        act={async () => {
          await api.DELETE('/api/v1/fleet/providers/{name}', { params: { path: { name: provider } } });
          await navigate('/platform/providers');
        }}
      >
        <ProviderPreview provider={provider} action={{ action: 'delete' }} />
      </ConfirmButton>
    </>
  );
}
