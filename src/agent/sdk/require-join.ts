import { ProviderError, type JoinConfiguration, type WorkRequest } from './infra-provider';

export function requireJoin({ join }: WorkRequest): JoinConfiguration {
  if (join === undefined) {
    throw new ProviderError('INVALID_CONFIG', 'AGENT_LINK is set, but the server has no LINK_URL');
  }
  return join;
}
