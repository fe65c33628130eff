/** The ports that browsers and Node's `fetch` refuse to connect to: https://fetch.spec.whatwg.org/#port-blocking. */
const BLOCKED_PORTS: ReadonlySet<number> = new Set([
  1, 7, 9, 11, 13, 15, 17, 19, 20, 21, 22, 23, 25, 37, 42, 43, 53, 69, 77, 79, 87, 95, 101, 102, 103, 104,
  109, 110, 111, 113, 115, 117, 119, 123, 135, 137, 139, 143, 161, 179, 389, 427, 465, 512, 513, 514, 515,
  526, 530, 531, 532, 540, 548, 554, 556, 563, 587, 601, 636, 989, 990, 993, 995, 1719, 1720, 1723, 2049,
  3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10080,
]);

export const isBlockedPort = (port: number): boolean => BLOCKED_PORTS.has(port);

export const describeBlockedPort = (setting: string, port: number): string =>
  `${setting} names port ${port}, which browsers and Node's fetch refuse to connect to; use another port`;

/** Names the setting and the fix if its URL has a blocked port. Any other value, even an invalid one, has no problem here. */
export function checkUrlPort(setting: string, url: string | undefined): string | undefined {
  const port = url !== undefined && URL.canParse(url) ? Number(new URL(url).port) : undefined;
  return port !== undefined && isBlockedPort(port) ? describeBlockedPort(setting, port) : undefined;
}
