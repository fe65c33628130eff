/** The server words its advice for the CLI. Where the console can do the same, this says how. */
export const CONSOLE_HELP: Readonly<Record<string, string>> = {
  ACTION_PENDING: 'Wait for it to finish. The page lists it under Recent requests.',
  ACTION_REFUSED: 'The page shows which actions are available now.',
  BACKUP_NOT_FOUND: 'Choose another backup from the list.',
  BACKUP_REQUIRED:
    'The Backups tab shows why. To delete it with all its data, select “Delete without a backup”.',
  BACKUP_UNREADABLE: 'Choose another backup from the list.',
  CA_ROTATION_RUNNING: 'Wait for the rotation to finish. The overview shows its progress.',
  CHANGE_WOULD_REVERT: 'Copy those changes into your template.',
  CHECK_NOT_FOUND: 'It has expired, or its Job was deleted. Run the check again.',
  CLUSTER_MACHINE_NOT_FOUND: 'The Machines tab lists the current machines.',
  CLUSTER_NAME_TAKEN: 'Choose another name, or edit the existing cluster on its Config tab.',
  CLUSTER_NOT_READY: 'Wait until the cluster is ready. The overview shows its progress.',
  CLUSTER_PAUSED: 'Resume the cluster first.',
  CLUSTER_PROTECTED:
    'To delete it, first select Unprotect on its Settings tab. For a suspended tenant, select “Delete it even if it is protected or paused”.',
  CONSENT_REQUIRED: 'The effects have changed since the preview. Review them, and confirm again.',
  CSRF_TOKEN_INVALID: 'Reload the page.',
  FLEET_UPGRADE_EMPTY:
    'The Fleet page shows the running versions. Clusters upgrade one minor version at a time.',
  FLEET_UPGRADE_OPEN: 'Wait for it to finish, or abort it on the Upgrades page.',
  FLEET_UPGRADE_OVER: 'Start a new upgrade for the clusters that are left.',
  FLEET_UPGRADE_REFUSED:
    'Remove the cause, and try again. For an upgrade, the Versions page lists the compatible versions.',
  IDEMPOTENCY_IN_PROGRESS: 'Wait a moment, and try again.',
  IDEMPOTENCY_RESPONSE_LOST:
    'Reload the page to see the result. Make the change again only if it is missing.',
  INVITATION_ACCEPTED: 'To remove the access that it gave, revoke the token or remove the member.',
  NOTHING_PLANNED: 'The Upgrades tab shows what is planned.',
  NOTHING_TO_ABORT: 'The Upgrades tab shows the state of the upgrade.',
  NOTHING_TO_RETRY: 'The overview shows what the cluster is waiting for.',
  DATABASE_OUTDATED: 'Clusters keep running. Try again after an operator has recovered the database.',
  PAGE_TOKEN_INVALID: 'Reload the page.',
  PLATFORM_FROZEN: 'Clusters keep running. Try again after an operator lifts the freeze.',
  PREVIEW_STALE: 'Review the new preview, and confirm again.',
  PROVIDER_NOT_ISOLATED:
    'Connect an agent that isolates clusters, such as Proxmox’s. If all tenants trust each other, select “Accept a shared network”.',
  RATE_LIMITED: 'Wait a moment, and try again.',
  REPLACEMENT_PENDING: 'Wait for the current replacement to finish.',
  RESTORE_REFUSED: 'Choose another backup of this cluster, or restore this one to a new cluster.',
  RESTORE_RUNNING: 'Wait for the restore to finish. The overview shows its progress.',
  REVISION_NOT_FOUND: 'Only recent revisions are kept.',
  ROLE_BINDING_EXISTS: 'Remove the member first.',
  STANDBY_POOL_INVALID: 'The Sizes and Versions pages list the choices.',
  SUPPORT_NOT_ALLOWED:
    'Choose clusters with a managed control plane, or ask an admin of the tenant to give consent on the Support access page.',
  SUPPORT_SESSION_CLOSED: 'Open a new session if you need one.',
  TENANT_HAS_CLUSTERS:
    'Its members must delete them first. Or suspend the tenant, and delete them in its list of clusters.',
  TOO_MANY_WEBHOOKS: 'Delete a webhook first.',
  UPGRADE_ABORTED: 'Select “Try again” on the Upgrades tab, or choose other versions.',
  VERSION_CONFLICT: 'Somebody else has changed it meanwhile. Review it, and make your change again.',
  WEBHOOK_NAME_TAKEN: 'Choose another name, or edit the existing webhook.',
};

export const helpOf = ({ code, help }: { code: string; help: string }): string => CONSOLE_HELP[code] ?? help;

/** A disabled button already names its action, so the API's verb and resource add nothing. */
export const plainRefusal = (reason: string): string =>
  reason.replace(/^role (\S+) may not [\w-]+ [\w-]+/, 'The role $1 does not allow this');
