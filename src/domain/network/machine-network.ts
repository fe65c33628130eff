/** A machine's network, as Talos reports it. */
export interface MachineNetwork {
  /** The addresses that KubeSpan routes to this machine from all others, without prefix lengths. */
  readonly addresses: readonly string[];
  /** The default gateways and the resolvers. */
  readonly dependsOn: readonly string[];
  /** The smallest MTU among the links that have a default route. */
  readonly mtu?: number;
}
