/** Recognizes the addresses and names that work only in the network that a template was written for. */
import { subnetsOf } from '../../machine-config/subnets';
import { overlaps, parseAddress, parsePrefix, type Prefix } from '../../shared/ip-address';
import type { PatchField } from './filter-patch';

const prefixesOf = (cidrs: readonly string[]): Prefix[] => cidrs.flatMap((cidr) => parsePrefix(cidr) ?? []);

const PRIVATE = prefixesOf(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7']);
const ADDRESSES = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?![\w.])|(?<![\w:])f[cd][\da-f]{2}:[\da-f:]{1,34}/gi;
const LOCAL_NAME = /\.(?:lan|local|localdomain|home|internal|intranet|corp|home\.arpa)\.?$/i;
const OF_CLUSTER = /^localhost$|\.svc(?:\.|$)|\.cluster\.local\.?$/i;

/** All scalars and keys of plain data. */
export function textsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? [value] : [];
  }
  return [...(Array.isArray(value) ? [] : Object.keys(value)), ...Object.values(value).flatMap(textsIn)];
}

export const hostOfUrl = (text: string): string | undefined =>
  /^\w+:\/\/\S+$/.test(text) && URL.canParse(text) ? new URL(text).hostname || undefined : undefined;

function isLocalName(text: string): boolean {
  const host = hostOfUrl(text);
  const name = host ?? /^([\w.-]{1,253})(?::\d+)?$/.exec(text)?.[1] ?? '';
  return !OF_CLUSTER.test(name) && (LOCAL_NAME.test(name) || /^[a-z][\w-]*$/i.test(host ?? ''));
}

export type NamesSite = (value: unknown) => boolean;

/** `fields` are those of all the template's patches. The cluster's own subnets move with it, so they do not count. */
export function siteDetector(fields: readonly PatchField[]): NamesSite {
  const written = (key: string): string[] =>
    fields
      .filter(({ path, isItem }) => isItem && path.endsWith(`.${key}`))
      .flatMap(({ value }) => textsIn(value));
  const subnets = subnetsOf({ podSubnets: written('podSubnets'), serviceSubnets: written('serviceSubnets') });
  const own = prefixesOf([...subnets.podSubnets, ...subnets.serviceSubnets]);
  const isOfSite = (address: string): boolean => {
    const bytes = parseAddress(address) ?? [];
    const contains = (prefix: Prefix): boolean => overlaps({ bytes, bits: 8 * bytes.length }, prefix);
    return PRIVATE.some(contains) && !own.some(contains);
  };
  return (value) =>
    textsIn(value).some((text) => isLocalName(text) || (text.match(ADDRESSES) ?? []).some(isOfSite));
}
