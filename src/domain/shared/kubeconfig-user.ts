/**
 * A revocable certificate works only with its kubeconfig's server name and CA, and so does any other. The two kinds have
 * different user entries, so that the credential plugin notices a kubeconfig of the wrong kind.
 */
const REVOCABLE = '/revocable';

export const revocableEntryOf = (user: string): string => `${user}${REVOCABLE}`;

/** The `USER@CLUSTER` of a user entry of either kind. */
export const userOfEntry = (entry: string): string =>
  entry.endsWith(REVOCABLE) ? entry.slice(0, -REVOCABLE.length) : entry;
