/** Names for the IDs in audit entries. Entries cannot change, and outlive their objects, so the log itself names most. */
import { AUDIT_ID } from '../shared/audit-labels';

export interface NamingEntry {
  readonly actor: string;
  readonly action: string;
  readonly object: string;
  readonly detail: unknown;
}

export type NamesById = Readonly<Record<string, string>>;

/** The key of the detail that names an object, by the object's kind. Operators may read each of these. */
const NAMING_KEYS: ReadonlyMap<string, string> = new Map([
  ['role-binding', 'group'],
  ['invitation', 'name'],
  ['support-session', 'staff'],
  ['fleet-upgrade', 'reason'],
]);

/** How the removal of a person lists what it ended, and the object of the entries that name the same thing. */
const OBJECTS: readonly (readonly [RegExp, string])[] = [
  [/^(?:role-binding|person|group)\/(.{36})$/, 'role-binding/$1'],
  [/^(?:token|login)\/(login-.{36})$/, 'token/$1'],
  [/^((?:invitation|support-session|fleet-upgrade)\/.{36})$/, '$1'],
];

export const idsIn = ({ actor, object, detail }: NamingEntry): string[] => [
  ...new Set(JSON.stringify([actor, object, detail]).match(AUDIT_ID)),
];

function nameOfObject({ actor, action, object, detail }: NamingEntry): string | undefined {
  // A login and a browser session are their actor's own.
  if (['login', 'login.renew', 'logout'].includes(action) || object.startsWith('browser-session/')) {
    return actor.replace(/^(user|token):/, '');
  }
  const key = NAMING_KEYS.get(object.split('/')[0] ?? '');
  const name = key === undefined ? undefined : (detail as Readonly<Record<string, unknown>>)[key];
  return typeof name === 'string' ? name : undefined;
}

/** The names that these entries give their own objects. */
export function namesGivenBy(entries: readonly NamingEntry[]): NamesById {
  const names: Record<string, string> = {};
  for (const entry of entries) {
    const [id] = entry.object.match(AUDIT_ID) ?? [];
    const name = nameOfObject(entry);
    if (id !== undefined && name !== undefined) {
      names[id] ??= name;
    }
  }
  return names;
}

/** The objects whose other entries can name what these entries mention without a name. */
export function unnamedObjects(entries: readonly NamingEntry[], names: NamesById): string[] {
  const mentions = entries
    .flatMap(({ object, detail }): unknown[] => [
      object,
      ...Object.values(detail as Record<string, unknown>).flat(),
    ])
    .filter((mention) => typeof mention === 'string')
    .filter((mention) => mention.match(AUDIT_ID)?.some((id) => names[id] === undefined));
  const objects = mentions.flatMap((mention) =>
    OBJECTS.filter(([pattern]) => pattern.test(mention)).map(([pattern, to]) => mention.replace(pattern, to)),
  );
  return [...new Set(objects)];
}
