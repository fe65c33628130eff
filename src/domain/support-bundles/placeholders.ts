/** The placeholders of one bundle. Equal texts get equal placeholders, and none is derived from its text's characters. */
import { AddressPlaceholders } from './address-placeholders';

/** The common causes that a message's placeholder names. */
const CAUSES = [
  'certificate',
  'connection refused',
  'connection reset',
  'deadline exceeded',
  'forbidden',
  'no route to host',
  'no space left',
  'no such host',
  'not found',
  'out of memory',
  'permission denied',
  'quorum',
  'timed out',
  'timeout',
  'unauthorized',
  'unavailable',
  'unreachable',
];

export interface Placeholders {
  /** Replaces a name, an ID or a hash. The placeholders sort like the names, because the planner orders by name. */
  name(text: string): string;
  address(text: string): string;
  /** Replaces a whole message. The placeholder lists the names that it quotes, and the common causes that it gives. */
  message(text: string): string;
}

/** Calls `write` twice: to learn all names, and then with their placeholders. */
export function withPlaceholders<T>(write: (placeholders: Placeholders) => T): T {
  const seen = new Set<string>();
  const remember = (text: string): string => {
    seen.add(text);
    return text;
  };
  const first = new AddressPlaceholders();
  write({ name: remember, address: (text) => first.replace(text) ?? remember(text), message: () => '' });

  const digits = String(seen.size).length;
  const names = new Map(
    [...seen].sort().map((text, index) => [text, `name-${String(index + 1).padStart(digits, '0')}`]),
  );
  const name = (text: string): string => names.get(text) ?? 'name';
  const addresses = new AddressPlaceholders();
  const messages = new Map<string, string>();
  return write({
    name,
    address: (text) => addresses.replace(text) ?? name(text),
    message(text) {
      const placeholder = messages.get(text) ?? `text-${messages.size + 1}${hintsOf(text, names)}`;
      messages.set(text, placeholder);
      return placeholder;
    },
  });
}

function hintsOf(message: string, names: ReadonlyMap<string, string>): string {
  const words = message.match(/\w(?:[\w.-]*\w)?/g) ?? [];
  const lowerCase = message.toLowerCase();
  const hints = new Set([
    ...words.flatMap((word) => names.get(word) ?? []),
    ...CAUSES.filter((cause) => lowerCase.includes(cause)),
  ]);
  return hints.size === 0 ? '' : ` (${[...hints].join(', ')})`;
}
