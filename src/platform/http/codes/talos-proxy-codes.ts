/** Errors for talosctl, sent as gRPC statuses. */
export const TALOS_CODES: readonly string[] = [
  'NODE_AMBIGUOUS',
  'NODE_MISSING',
  'NODE_NOT_CONFIGURED',
  'ONE_NODE_ONLY',
  'TALOSCONFIG_INVALID',
  'TALOS_CALL_LIMIT',
  'TALOS_METHOD_CLOSED',
  'TOO_MANY_NODES',
];
