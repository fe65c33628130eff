/** How the CLI and the console describe the entries of the access list and a revocation. */

interface Labeled {
  readonly name: string;
  readonly address: string | null;
  readonly isUnbound: boolean;
  readonly validFrom: string | null;
}

/** The name, with what it does not tell. */
export function labelOf({ name, address, isUnbound, validFrom }: Labeled): string {
  const notes = [
    ...(address === null || name.toLowerCase().endsWith(`:${address.toLowerCase()}`) ? [] : [address]),
    ...(isUnbound ? ['unbound'] : []),
    ...(validFrom === null ? [] : [`recovery, valid from ${validFrom}`]),
  ];
  return notes.length === 0 ? name : `${name} (${notes.join(', ')})`;
}

interface Scoped {
  readonly clusters: readonly string[] | null;
  readonly deletedClusters?: readonly string[] | undefined;
}

/** Undefined for the whole tenant. */
export const clustersText = ({ clusters, deletedClusters = [] }: Scoped): string | undefined =>
  clusters?.map((name) => (deletedClusters.includes(name) ? `${name} (deleted)` : name)).join(', ');

export const roleText = ({
  role,
  preview,
}: {
  readonly role: string | null;
  readonly preview: boolean;
}): string => `${role ?? '-'}${preview ? '+preview' : ''}`;

interface Consequences {
  readonly tenant: string;
  readonly endsCaller: boolean;
  readonly endsLastAdmin: boolean;
  readonly delaysRecovery: boolean;
}

const lastAdminWarning = (tenant: string): string =>
  tenant === 'platform'
    ? 'This would end the last platform admin, and will be refused. Keep an admin token, or add another admin first.'
    : `This leaves ${tenant} without an admin. A platform operator can recover it.`;

export const warningsOf = ({ tenant, endsCaller, endsLastAdmin, delaysRecovery }: Consequences): string[] => [
  ...(endsCaller ? ['This ends your own access.'] : []),
  ...(endsLastAdmin ? [lastAdminWarning(tenant)] : []),
  ...(delaysRecovery
    ? [`From then on the platform can enter ${tenant} only with a new recovery token, which takes a day.`]
    : []),
];

/** Says why an invitation has another name than the one that was asked for. */
export const renamingText = (wanted: string, given: string): string =>
  `The name ${wanted} has been used, so their token is named ${given}. RoleBindings for token:${wanted} do not apply to it.`;
