/** Addresses and ports inside the SideroLink tunnel. They are stored in machine configs and images, so they never change. */

/** Talos recognizes a link address by its first byte, 0xfd, and its eighth, 0x03. */
const PREFIX = 'fd71:756f:7261:7403';
const RELAY_PREFIX = 'fd71:756f:7261:7404';

export const LINK_NETWORK = `${PREFIX}::/64`;
export const LINK_SERVER = `${PREFIX}::1`;

/** The only ports that a machine can reach through the tunnel. Talos fixes the port of trustd. */
export const LINK_PORTS = {
  kubernetes: 10_000,
  events: 10_001,
  kernelLog: 10_002,
  kms: 10_003,
  trustd: 50_001,
} as const;

export const serverEndpoint = (service: keyof typeof LINK_PORTS): string =>
  `[${LINK_SERVER}]:${LINK_PORTS[service]}`;

/** The last 64 bits of a UUID. No group starts with a zero, so the address has one spelling. */
const hostPart = (uuid: string): string =>
  (uuid.replaceAll('-', '').slice(-16).match(/.{4}/g) ?? [])
    .map((group) => group.replace(/^0/, '1'))
    .join(':');

/** The tunnel address for a UUID that the server generated. */
export const linkAddressOf = (uuid: string): string => `${PREFIX}:${hostPart(uuid)}`;

/** A synthetic endpoint that identifies a WireGuard-over-gRPC stream. */
export const relayAddressOf = (uuid: string): string => `[${RELAY_PREFIX}:${hostPart(uuid)}]:50888`;

/** Whether an address or `[address]:port` is inside the SideroLink tunnel. */
export const isLinked = (endpoint: string): boolean =>
  endpoint.startsWith(`${PREFIX}:`, endpoint[0] === '[' ? 1 : 0);

export const linkEndpoints = (address: string): { talosEndpoint: string; kubernetesEndpoint: string } => ({
  talosEndpoint: `[${address}]:50000`,
  kubernetesEndpoint: `[${address}]:6443`,
});
