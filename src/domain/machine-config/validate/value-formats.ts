/** Checks for the formats that several config fields share. */
import { parseAddress, parsePrefix } from '../../shared/ip-address';
import { mustBe } from './field-rule';

export const ADDRESS = mustBe('an IP address', (text) => parseAddress(text) !== undefined);
export const CIDR = mustBe('a CIDR, such as 192.0.2.0/24', (text) => parsePrefix(text) !== undefined);
const isAddressOrCidr = (text: string): boolean => (parseAddress(text) ?? parsePrefix(text)) !== undefined;
export const ADDRESS_OR_CIDR = mustBe('an IP address or a CIDR', isAddressOrCidr);
export const SUBNET_FILTER = mustBe('an IP address or a CIDR, with an optional !', (text) =>
  isAddressOrCidr(text.replace(/^!/, '')),
);
export const WIREGUARD_KEY = mustBe('32 bytes in base64', /^[A-Za-z0-9+/]{43}=\s*$/);
export const BASE64 = mustBe('base64', (text) => {
  const joined = text.replace(/[\r\n]/g, '');
  return joined.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(joined);
});
export const URL_WITH_HOST = mustBe(
  'a URL with a scheme and a host',
  /^[a-z][\w+.-]*:\/\/(?:[^/\s@]*@)?(?:\[[^\]]+\]|[^/\s:?#]+)(?::\d*)?(?:[/?#]|$)/i,
);
export const NOT_NEGATIVE = mustBe('zero or positive', /^(?!-)/);

/** Parses a disk size into bytes. Undefined for a percentage or a negative size. */
export function bytesOf(size: string): number | undefined {
  const [, amount, unit = '', binary] = /^([\d,.]+) *([kmgtpe]?)(i?)b? *$/.exec(size.toLowerCase()) ?? [];
  return amount === undefined
    ? undefined
    : Number(amount.replaceAll(',', '')) * (binary ? 1024 : 1000) ** ' kmgtpe'.indexOf(unit);
}
