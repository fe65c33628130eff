/** The response header in which a server names its version. */
export const VERSION_HEADER = 'x-quorate-version';

interface Refusal {
  readonly code?: string;
  readonly errors?: readonly { readonly code: string }[];
}

/** Whether the server lacks the route or a field of a request, which never happens to a client of its own release. */
export const isUnknownToServer = ({ code, errors = [] }: Refusal): boolean =>
  code === 'ROUTE_NOT_FOUND' ||
  (code === 'REQUEST_INVALID' && errors.some((one) => one.code === 'FIELD_UNKNOWN'));
