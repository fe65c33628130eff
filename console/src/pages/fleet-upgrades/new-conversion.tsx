/** Converts the exposed control planes to hidden nodes with konnectivity, in stages. */
import { useQuery } from '@tanstack/react-query';
import { useNavigate } from 'react-router';
import { conversionPreviewQuery, startConversion, type StageTerms } from '../../api/fleet-upgrades';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Consequences } from '../../ui/forms/consequences';
import { useBlocking } from '../../ui/forms/use-blocking';
import { ProblemNotice, Violations } from '../../ui/problem-notice';
import { INITIAL_STAGES, lacksHours, StagesFold, stageTerms } from './stage-fields';

export function NewConversion() {
  const navigate = useNavigate();
  return (
    <ConfirmButton
      text="Convert exposed clusters"
      look="plain"
      refused={useRefusals(PLATFORM)('fleet-upgrade', 'start')}
      title="Convert exposed clusters"
      label="Convert"
      needsReason="private"
      isWide
      initial={INITIAL_STAGES}
      isBlocked={lacksHours}
      act={async ({ values, reason }) =>
        navigate(`/platform/upgrades/${await startConversion({ ...stageTerms(values), reason })}`)
      }
    >
      {(fields) => (
        <>
          {' '}
          <p>
            A cluster with registered control-plane nodes or without konnectivity lets its tenant reach the
            platform.
          </p>
          <StagesFold {...fields} />
          {!lacksHours(fields.values) && <ConversionPreview terms={stageTerms(fields.values)} />}
        </>
      )}
    </ConfirmButton>
  );
}

function ConversionPreview({ terms }: { terms: StageTerms }) {
  const { data, error } = useQuery(conversionPreviewQuery(terms));
  useBlocking(data === undefined);
  if (error !== null) {
    return <ProblemNotice error={error} />;
  }
  return (
    data && (
      <>
        <Violations violations={data.warnings ?? []} />
        <Consequences consequences={data.consequences} />
      </>
    )
  );
}
