/**
 * Whom the anonymous rate limit counts: an IPv4 address, or a /64 of IPv6, all of which one client has. A connection that is
 * closed already has no address.
 */
export function sourceOf(address = ''): string {
  // An IPv4 address may be written as one of IPv6.
  if (!address.includes(':') || address.includes('.')) {
    return address;
  }
  const [head = [], tail = []] = address
    .split('::')
    .map((part) => part.split(':').filter((one) => one !== ''));
  const zeros = Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  return [...head, ...zeros, ...tail].slice(0, 4).join(':');
}
