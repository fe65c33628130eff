/** Moves all control planes of a provider to another, in stages. */
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { TimedText } from '../../ui/time';
import { providerRolloutPath } from '../fleet-upgrades/rollout-title';
import { INITIAL_STAGES, lacksHours, StagesFold, stageTerms } from '../fleet-upgrades/stage-fields';
import { AliasNotice, ProviderPreview } from './provider-preview';
import { ProviderSelect } from './provider-select';

type Provider = Schemas['Provider'];

export function DrainProvider({ provider: { name, aliases, state } }: { provider: Provider }) {
  const refused = useRefusals(PLATFORM)('placement', 'update');
  return (
    <ConfirmButton
      look="section"
      refused={refused ?? (state === 'Draining' ? 'It is already being drained' : undefined)}
      title={`Drain the provider ${name}`}
      label="Drain"
      isWide
      needsReason="private"
      initial={{ to: '', ...INITIAL_STAGES }}
      isBlocked={(values) => values.to === '' || lacksHours(values)}
      act={({ reason, values }) =>
        api.POST('/api/v1/fleet/providers/{name}:drain', {
          params: { path: { name } },
          body: { to: values.to, ...stageTerms(values), reason },
        })
      }
    >
      {({ field, values: { to, ...stages } }) => (
        <>
          <p>
            Every control plane moves to another provider while it serves, each in its maintenance window.
          </p>
          <ProviderSelect source={name} {...field('to')} />
          <StagesFold field={field} values={stages} />
          {to === '' ? (
            <AliasNotice aliases={aliases} />
          ) : (
            <ProviderPreview provider={name} action={{ action: 'drain', to }} />
          )}
        </>
      )}
    </ConfirmButton>
  );
}

export const DrainNotice = ({ provider: { name, state, rollout } }: { provider: Provider }) =>
  state === 'Draining' &&
  rollout !== null && (
    <Notice tone="busy">
      <p>
        Its control planes are moving to {rollout.to}
        {rollout.message !== '' && <TimedText text={` (${rollout.message})`} />}.{' '}
        <Link to={providerRolloutPath(name, rollout.id)}>Follow the drain</Link>
      </p>
    </Notice>
  );
