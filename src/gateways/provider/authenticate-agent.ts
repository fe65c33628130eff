import { ProviderServiceService } from '../../generated/proto/quorate/provider/v1/provider';
import { DAY_MS } from '../../domain/shared/units';
import { DomainError } from '../../domain/shared/errors';
import type { AuthenticatedAgent } from '../../modules/providers/agents/provider-agent';
import { readAgentUri } from '../../modules/providers/agents/provider-ca';
import type { ProviderRepository } from '../../modules/providers/agents/provider.repository';
import { lapsedUri, verifiedUri, type AnyCall } from './verify-client';

/** One message for all causes, so that unauthenticated clients learn nothing. */
const refusal = (): DomainError =>
  new DomainError(
    'unauthenticated',
    'AGENT_UNKNOWN',
    'a client certificate from this installation is required; register with a join token',
  );

/** How long after its certificate has expired an agent can still renew it, so that an outage locks no agent out. */
const RENEWABLE_MS = 90 * DAY_MS;

export async function authenticateAgent(
  call: AnyCall & { getPath(): string },
  caPem: string,
  directory: ProviderRepository,
  now: Date,
): Promise<AuthenticatedAgent> {
  // A renewal also accepts a certificate that is not valid yet, which a fast clock has issued.
  const uri =
    call.getPath() === ProviderServiceService.renewCertificate.path
      ? lapsedUri(call, caPem, new Date(now.getTime() - RENEWABLE_MS))
      : verifiedUri(call, caPem, now);
  const identity = readAgentUri(uri ?? '');
  const agent = identity && (await directory.findAgent(identity.providerId, identity.agentId));
  if (agent === undefined) {
    throw refusal();
  }
  return agent;
}
