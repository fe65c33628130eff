/**
 * A cluster's second TLS server name, for which the gateway ends TLS and checks a kubeconfig's credential. It is in the
 * same DNS zone as the endpoint, whose first label is random and has no hyphen.
 */
const PREFIX = 'access-';

export const accessNameOf = (endpointHost: string): string => `${PREFIX}${endpointHost}`;

/** The endpoint host that a server name stands for, whichever of the cluster's two names it is. */
export const endpointHostOf = (serverName: string): string =>
  serverName.startsWith(PREFIX) ? serverName.slice(PREFIX.length) : serverName;
