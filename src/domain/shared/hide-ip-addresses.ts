/** Tenants must not learn the addresses of managed machines from errors, logs or metrics. */
const IPV6 = /\[?(?:[0-9a-f]{0,4}:){2,}[0-9a-f.]*\]?(?::\d+)?/gi;
const IPV4 = /\b\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?\b/g;
/** Matches every IPv6 address, but not a time of day. */
const IPV6_MARK = /::|(?::[0-9a-f]{1,4}){7}/i;
const IPV4_MARK = /\.\d{1,3}\.\d{1,3}\.\d/;

export const hideIpAddresses = (text: string): string =>
  text
    .replace(IPV4, '(address)')
    .replace(IPV6, (match, at: number, whole: string) =>
      IPV6_MARK.test(match) && !separatesWords(match, at, whole) ? '(address)' : match,
    );

/** Kubernetes joins names with `::`, as in `client-ca::kube-system`. Such a match has no digit and touches a letter. */
function separatesWords(match: string, at: number, text: string): boolean {
  const neighbors = text.charAt(at - 1) + text.charAt(at + match.length);
  return /^[a-f]*::[a-f]*$/i.test(match) && /[a-z]/i.test(neighbors);
}

/** Whether the text may contain an IP address. Fast on megabytes of text; false positives are possible. */
export const hasIpAddress = (text: string): boolean => IPV4_MARK.test(text) || IPV6_MARK.test(text);
