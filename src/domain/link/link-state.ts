/** Whether a machine's tunnel works. */

/** Talos itself gives up on a tunnel whose last handshake is this old. */
export const HANDSHAKE_LIMIT_MS = 275_000;

export const LINK_STATES = ['Connected', 'Joining', 'Disconnected'] as const;
export type LinkState = (typeof LINK_STATES)[number];

/** `Unknown`: the SideroLink server is down, or restarted too recently for the machine to reconnect. */
export type ObservedLink = LinkState | 'Unknown';

export function linkStateOf(
  link: { readonly identified: boolean; readonly seenAt: Date | null },
  now: Date,
): LinkState {
  if (link.seenAt === null || now.getTime() - link.seenAt.getTime() >= HANDSHAKE_LIMIT_MS) {
    return 'Disconnected';
  }
  return link.identified ? 'Connected' : 'Joining';
}
