/** Converts the exposed control planes to hidden nodes with konnectivity, in stages. */
import { useQuery } from '@tanstack/react-query';
import { useNavigate } from 'react-router';
import { conversionPreviewQuery, startConversion } from '../../api/fleet-upgrades';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Consequences } from '../../ui/forms/consequences';
import { useBlocking } from '../../ui/forms/use-blocking';
import { ProblemNotice, Violations } from '../../ui/problem-notice';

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
      act={async ({ reason }) => navigate(`/platform/upgrades/${await startConversion(reason)}`)}
    >
      <p>
        A cluster with registered control-plane nodes or without konnectivity lets its tenant reach the
        platform. One is converted first, then a tenth, then the rest, with an hour between these stages.
      </p>
      <ConversionPreview />
    </ConfirmButton>
  );
}

function ConversionPreview() {
  const { data, error } = useQuery(conversionPreviewQuery());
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
