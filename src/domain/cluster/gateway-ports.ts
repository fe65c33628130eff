/** Each cluster gets its own port on the kube-gateway, because connections through KubePrism carry no SNI. */

/** An inclusive port range. */
export interface PortRange {
  readonly first: number;
  readonly last: number;
}

export const ASSIGN_AGAIN_MS = 10 * 60_000;

const isInRange = (port: number, { first, last }: PortRange): boolean => port >= first && port <= last;

export function needsGatewayPort(
  cluster: { readonly gatewayPort?: number; readonly gatewayPortTriedAt?: Date },
  range: PortRange,
  now: Date,
): boolean {
  const { gatewayPort, gatewayPortTriedAt } = cluster;
  return gatewayPort === undefined
    ? now.getTime() - (gatewayPortTriedAt?.getTime() ?? 0) >= ASSIGN_AGAIN_MS
    : !isInRange(gatewayPort, range);
}

export function firstFreePort(
  { first, last }: PortRange,
  taken: ReadonlySet<number | null>,
): number | undefined {
  let port = first;
  while (taken.has(port)) {
    port += 1;
  }
  return port <= last ? port : undefined;
}
