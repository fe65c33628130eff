/** Which of a provider's join tokens an agent has. */
export interface JoinedAgent {
  readonly registeredAt: Date;
  readonly joinTokenId: string | null;
  readonly joinTokenUsedAt: Date | null;
}

export interface ProviderToken {
  readonly id: string;
  readonly createdAt: Date;
  /** The expiry is null only for join tokens from the installation's settings. */
  readonly expiresAt: Date | null;
  readonly revokedAt: Date | null;
}

/** Different servers may have recorded the token's creation and the registration. */
const CLOCK_SKEW_MS = 60_000;

/** The token that the agent registered with. If its registration did not record one, every token that it can have used. */
function usedTokens(agent: JoinedAgent, tokens: readonly ProviderToken[]): ProviderToken[] {
  const at = agent.registeredAt.getTime();
  if (agent.joinTokenUsedAt?.getTime() === at) {
    return tokens.filter(({ id }) => id === agent.joinTokenId);
  }
  return tokens.filter(
    ({ createdAt, expiresAt, revokedAt }) =>
      createdAt.getTime() <= at + CLOCK_SKEW_MS &&
      [expiresAt, revokedAt].every((end) => end === null || end.getTime() >= at - CLOCK_SKEW_MS),
  );
}

/**
 * The tokens with which the agent would register again. A token without an expiry is from the installation's settings,
 * which also give its replacement to the agents, without a new registration.
 */
export function joinTokensOf(agent: JoinedAgent, tokens: readonly ProviderToken[]): ProviderToken[] {
  const used = usedTokens(agent, tokens);
  const isSeeded = ({ expiresAt }: ProviderToken): boolean => expiresAt === null;
  const current = tokens.filter((token) => isSeeded(token) && token.revokedAt === null);
  return used.some(isSeeded) && current.length > 0
    ? [...used.filter((token) => !isSeeded(token)), ...current]
    : used;
}

/** Whether the agent may be unable to register again, because a token that it can have used is revoked. */
export const hasRevokedJoinToken = (agent: JoinedAgent, tokens: readonly ProviderToken[]): boolean =>
  joinTokensOf(agent, tokens).some(({ revokedAt }) => revokedAt !== null);
