/** Names what a revocation cannot end, or must not end without an admin's decision. */
import type { AccessEntry } from './access-entry';
import { revokeCommand } from './created-by';

export const REMAINING_KINDS = [
  'group',
  'granted-role',
  'known-secret',
  'tenant-token',
  'webhook',
  'backup-bucket',
  'support-consent',
  'joined',
  'break-glass',
  'in-cluster',
] as const;

export interface Remaining {
  readonly kind: (typeof REMAINING_KINDS)[number];
  /** What remains, and how to end it. */
  readonly text: string;
}

/** What the person and their tokens have set up. */
export interface Traces {
  /** The groups of their last login, as `issuer:group`. */
  readonly groups: readonly string[];
  readonly webhooks: readonly string[];
  readonly hasBackupBucket: boolean;
  readonly gaveSupportConsent: boolean;
  readonly madeJoinTokens: boolean;
  /** The first-admin and recovery tokens that an operator created in tenants, and that have not ended. */
  readonly tenantTokens: readonly { readonly tenant: string; readonly name: string }[];
}

const ALWAYS: readonly Remaining[] = [
  {
    kind: 'break-glass',
    text: 'Break-glass certificates work until they expire or you run quorate cluster rotate-ca. The audit log shows who got one.',
  },
  {
    kind: 'in-cluster',
    text: 'What they created inside a cluster stays, such as service accounts, RoleBindings and workloads. See "Respond to a leak" in the manual.',
  },
];

function remainingEntry(
  { kind, name, holder, createdBy, rotatedBy }: AccessEntry,
  actors: ReadonlySet<string>,
  groups: readonly string[],
): Remaining | undefined {
  if (kind === 'group' && groups.includes(name)) {
    const text = `They can log in again through the group ${name}. Remove them from it at your identity provider.`;
    return { kind, text };
  }
  if (kind === 'token' && [holder ?? '', ...rotatedBy].some((actor) => actors.has(actor))) {
    return {
      kind: 'known-secret',
      text: `They may know the secret of ${name}: quorate token rotate ${name}`,
    };
  }
  if ((kind === 'group' || kind === 'person' || kind === 'token') && actors.has(createdBy ?? '')) {
    return { kind: 'granted-role', text: `They gave ${name} its role. Check that it is not theirs.` };
  }
  return undefined;
}

/** @param staying the tenant's entries that the revocation leaves. */
export function remainingAccess(
  actors: ReadonlySet<string>,
  staying: readonly AccessEntry[],
  traces: Traces,
): Remaining[] {
  const remaining = staying.flatMap((entry) => remainingEntry(entry, actors, traces.groups) ?? []);
  for (const { tenant, name } of traces.tenantTokens) {
    const text = `They saw the secret of the admin token ${name} in the tenant ${tenant}. Ask its holder to rotate it, or run ${revokeCommand(`token:${name}`, tenant)}`;
    remaining.push({ kind: 'tenant-token', text });
  }
  for (const name of traces.webhooks) {
    const text = `They created the webhook ${name}, which still receives events: quorate webhook delete ${name}`;
    remaining.push({ kind: 'webhook', text });
  }
  if (traces.hasBackupBucket) {
    const text = "Backups go to the tenant's own bucket. If they control it or know its keys, replace them.";
    remaining.push({ kind: 'backup-bucket', text });
  }
  if (traces.gaveSupportConsent) {
    const text = 'They allowed support sessions, and that consent still applies: quorate support disallow';
    remaining.push({ kind: 'support-consent', text });
  }
  if (traces.madeJoinTokens) {
    const text =
      'Agents and machines that joined with their join tokens stay connected. Check that you know each one.';
    remaining.push({ kind: 'joined', text });
  }
  return [...remaining, ...ALWAYS];
}
