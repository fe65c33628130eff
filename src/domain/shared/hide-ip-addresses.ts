/** Tenants must not learn the addresses of managed machines from error messages. */
const IPV6 = /\[?(?:[0-9a-f]{0,4}:){2,}[0-9a-f.]*\]?(?::\d+)?/gi;
const IPV4 = /\b\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?\b/g;

export const hideIpAddresses = (text: string): string =>
  text.replace(IPV4, '(address)').replace(IPV6, '(address)');
