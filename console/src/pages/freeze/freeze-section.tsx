import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { freezeQuery } from '../../api/freeze';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { Command } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Moment } from '../../ui/time';

export function FreezeSection() {
  const { data: freeze, error, refetch } = useQuery(freezeQuery);
  const refused = useRefusals(PLATFORM);
  if (freeze === undefined) {
    return <ReadState of={{ data: freeze, error, refetch }} rows={2} />;
  }
  return (
    <Section
      title="Change freeze"
      aside={
        freeze.frozen ? (
          <RequestButton
            look="section"
            refused={refused('freeze', 'end')}
            act={() => api.DELETE('/api/v1/freeze')}
          >
            Unfreeze changes
          </RequestButton>
        ) : (
          <ConfirmButton
            look="section"
            text="Freeze changes…"
            refused={refused('freeze', 'set')}
            title="Freeze all changes"
            label="Freeze"
            isDanger
            needsReason
            act={({ reason }) => api.PUT('/api/v1/freeze', { body: { reason } })}
          >
            <p>
              Blocks tenant changes and new reconcile steps until you unfreeze. Running steps finish. Clusters
              keep serving, and health checks and backups continue. All tenants can see the reason.
            </p>
            <Command>quorate platform freeze --reason WHY --tenant platform</Command>
          </ConfirmButton>
        )
      }
    >
      <Facts
        facts={{
          State: (
            <State state={freeze.frozen ? 'Frozen' : 'Not frozen'} tone={freeze.frozen ? 'warn' : 'ok'} />
          ),
          Since: freeze.since && <Moment at={freeze.since} />,
          Reason: freeze.reason,
          'Frozen by': freeze.by,
        }}
      />
    </Section>
  );
}
