import { ACCESS_CODES } from './access-codes';
import { gone, type ProblemCode } from './problem-code';

/**
 * Every code that an answer can carry, with its HTTP status. docs/reference/problems.md is generated from here
 * (`node tools/problems.mjs`), and a test fails for a code that is thrown and not listed.
 */
export const PROBLEM_CODES: Readonly<Record<string, ProblemCode>> = {
  // the request itself
  BODY_MALFORMED: {
    status: 400,
    title: 'The body is not JSON',
    help: 'Send JSON, with the header Content-Type: application/json.',
  },
  BODY_TOO_LARGE: {
    status: 413,
    title: 'The body is too large',
    help: 'Keep the body under 2 MiB; move large manifests out of the template.',
  },
  MEDIA_TYPE_UNSUPPORTED: {
    status: 415,
    title: 'The media type is not supported',
    help: 'Send the header Content-Type: application/json.',
  },
  REQUEST_MALFORMED: { status: 400, title: 'The request is malformed', help: 'See the detail.' },
  REQUEST_INVALID: {
    status: 422,
    title: 'The request does not fit its schema',
    help: 'errors[] names each field by JSON pointer; the schema is in /api/v1/openapi.json.',
  },
  ROUTE_NOT_FOUND: {
    status: 404,
    title: 'There is no such route',
    help: 'The routes are listed in /api/v1/openapi.json.',
  },
  PAGE_TOKEN_INVALID: {
    status: 400,
    title: 'The page token is not usable',
    help: 'Start again without pageToken; a token fits only the list and the filter it came from.',
  },
  IDEMPOTENCY_KEY_INVALID: {
    status: 400,
    title: 'The idempotency key is not usable',
    help: 'Send 1 to 128 printable characters, for instance a UUID.',
  },
  IDEMPOTENCY_MISMATCH: {
    status: 422,
    title: 'The idempotency key was used for another body',
    help: 'Use a new key for a new request.',
  },
  IDEMPOTENCY_IN_PROGRESS: {
    status: 409,
    title: 'The first request with this idempotency key still runs',
    retryable: true,
    help: 'Repeat the request after the time in Retry-After.',
  },
  PREVIEW_STALE: {
    status: 412,
    title: 'The preview is out of date',
    help: 'Make a new preview, look at it, and sync with its token.',
  },
  VERSION_CONFLICT: {
    status: 412,
    title: 'The object has changed',
    help: 'Read the object again and repeat with its new ETag.',
  },
  INTERNAL: {
    status: 500,
    title: 'Something went wrong on our side',
    retryable: true,
    help: 'Repeat the request; when it stays, tell your operator the requestId.',
  },
  UNAVAILABLE: {
    status: 503,
    title: 'The service is not available',
    retryable: true,
    help: 'Repeat the request a little later.',
  },

  ...ACCESS_CODES,

  // the platform
  PLATFORM_FROZEN: {
    status: 503,
    title: 'Changes are frozen for a while',
    retryable: true,
    help: 'Clusters go on as they are. Repeat the request when the staff of the platform have ended it: quorate platform status.',
  },

  // templates and clusters
  TEMPLATE_INVALID: {
    status: 422,
    title: 'The template is not valid',
    help: 'errors[] names file, line and remedy of each fault; nothing was changed.',
  },
  CHANGE_REFUSED: {
    status: 409,
    title: 'The change is not possible',
    help: 'errors[] names what cannot be changed and why; nothing was changed.',
  },
  MANAGED_CONTROL_PLANES_DISABLED: {
    status: 409,
    title: 'Managed control planes are off in this installation',
    help: 'Use machines of your own under ControlPlane, or ask the operator to turn them on.',
  },
  NOTHING_TO_RETRY: {
    status: 409,
    title: 'Nothing halted or was aborted',
    help: 'quorate cluster explain NAME says what it waits for.',
  },
  NOTHING_TO_ABORT: {
    status: 409,
    title: 'No upgrade is under way',
    help: 'quorate cluster upgrade-status NAME says where it stands. To keep later ones from beginning, pause them.',
  },
  UPGRADE_ABORTED: {
    status: 409,
    title: 'The upgrade was aborted',
    help: 'quorate cluster retry-upgrade NAME begins it again; so does a sync to other versions.',
  },
  CLUSTER_MACHINE_NOT_FOUND: {
    status: 404,
    title: 'There is no such machine in the cluster',
    help: 'quorate cluster machines NAME lists them.',
  },
  NOT_FORCEABLE: {
    status: 409,
    title: 'Its end cannot be forced',
    help: 'quorate stuck lists what waits, and what can safely be done. Only a deletion that waits for an offline provider is forced.',
  },
  CONTROL_PLANE_NOT_LOCKED: {
    status: 409,
    title: 'Machines of a control plane are not locked',
    help: 'Pause its upgrades (quorate cluster pause-upgrade), or keep the machine from being replaced (quorate cluster keep-machine).',
  },
  LOCKED_BY_TEMPLATE: {
    status: 409,
    title: 'The template locks the machine',
    help: 'Remove locked from its Machine document and sync.',
  },
  MACHINE_LEAVING: {
    status: 409,
    title: 'The machine is leaving the cluster',
    help: 'quorate cluster explain NAME says what it waits for.',
  },
  REPLACEMENT_PENDING: {
    status: 409,
    title: 'Another machine is being replaced',
    retryable: true,
    help: 'One at a time: wait for its operation (quorate operation list --cluster NAME).',
  },
  CLUSTER_NOT_FOUND: { status: 404, title: 'There is no such cluster', help: gone },
  REVISION_NOT_FOUND: {
    status: 404,
    title: 'There is no such revision',
    help: 'The last ones are kept: quorate template history NAME.',
  },
  BACKUP_NOT_FOUND: {
    status: 404,
    title: 'There is no such backup',
    help: 'List the backups: quorate backup list.',
  },
  BACKUP_UNREADABLE: {
    status: 409,
    title: 'The backup cannot be read',
    help: 'Choose another: quorate backup list.',
  },
  BUCKET_REFUSED: {
    status: 409,
    title: 'The bucket cannot be used for backups',
    help: 'Check endpoint, region, name and keys; the keys have to write, read and delete objects.',
  },
  BACKUP_DOWNLOAD_OVER: {
    status: 404,
    title: 'The link to the backup is used up or too old',
    help: 'Make another: quorate backup download. A link is good for five minutes, and once.',
  },
  RESTORE_REFUSED: {
    status: 409,
    title: 'This backup cannot be restored there',
    retryable: false,
    help: 'Choose another backup of this cluster; one of another cluster begins a new one, by bootstrapSpec.',
  },
  RESTORE_RUNNING: {
    status: 409,
    title: 'The cluster is being restored already',
    retryable: true,
    help: 'Wait until it is ready: quorate cluster explain NAME.',
  },
  CA_ROTATION_RUNNING: {
    status: 409,
    title: 'The cluster is getting new certificate authorities already',
    retryable: true,
    help: 'Wait until it has them: quorate cluster explain NAME.',
  },
  UPGRADE_RUNNING: {
    status: 409,
    title: 'An upgrade is not over',
    retryable: true,
    help: 'Wait for its end. One that was aborted or has halted ends by a retry, or by a sync to what runs.',
  },
  FLEET_UPGRADE_NOT_FOUND: {
    status: 404,
    title: 'There is no such fleet upgrade',
    help: 'List them: quorate fleet upgrade list.',
  },
  FLEET_UPGRADE_EMPTY: {
    status: 409,
    title: 'No cluster would be upgraded',
    help: 'quorate fleet status counts the versions that run. A cluster goes up by one minor at a time.',
  },
  FLEET_UPGRADE_REFUSED: {
    status: 409,
    title: 'The first clusters would refuse these versions',
    help: 'Choose versions that fit each other: quorate release list.',
  },
  FLEET_UPGRADE_OPEN: {
    status: 409,
    title: 'Another fleet upgrade is under way',
    help: 'Wait for its end, or abort it: quorate fleet upgrade list.',
  },
  FLEET_UPGRADE_OVER: {
    status: 409,
    title: 'The fleet upgrade has ended',
    help: 'Start another for the clusters that are left: quorate fleet upgrade start.',
  },
  CLUSTER_DELETING: {
    status: 409,
    title: 'The cluster is being deleted',
    retryable: true,
    help: 'Wait until its delete operation has succeeded, then use the name again.',
  },
  CLUSTER_NOT_READY: {
    status: 409,
    title: 'The cluster does not answer yet',
    retryable: true,
    help: 'Wait for its operation: `quorate operation watch`.',
  },

  // releases and version policies
  RELEASE_NOT_FOUND: {
    status: 404,
    title: 'There is no such release',
    help: 'The known Talos releases are in /api/v1/releases.',
  },
  RELEASE_REPLACEMENT_INVALID: {
    status: 422,
    title: 'The replacement is not usable',
    help: 'Name another release that is known and not withdrawn.',
  },
  RELEASE_WITHDRAWN_AT_SOURCE: {
    status: 409,
    title: 'The release was withdrawn by its makers',
    help: 'Only the withdrawal of an operator can be taken back.',
  },
  TIER_NOT_FOUND: {
    status: 404,
    title: 'There is no such size tier',
    help: 'The tiers are in /api/v1/options.',
  },

  // machines and providers
  MACHINE_CLASS_NOT_FOUND: { status: 404, title: 'There is no such machine class', help: gone },
  MACHINE_CLASS_NAME_TAKEN: {
    status: 409,
    title: 'The name of the machine class is taken',
    help: 'Choose another name.',
  },
  MACHINE_CLASS_IN_USE: {
    status: 409,
    title: 'The machine class is in use',
    help: 'Remove it from the templates that name it first.',
  },
  JOIN_TOKEN_NOT_FOUND: { status: 404, title: 'There is no such join token', help: gone },
  AGENT_NOT_FOUND: { status: 404, title: 'There is no such agent', help: gone },
  PROVIDER_NOT_FOUND: { status: 404, title: 'There is no such provider', help: gone },
  PROVIDER_NAME_TAKEN: {
    status: 409,
    title: 'The name of the provider is taken',
    help: 'Choose another name.',
  },
  PROVIDER_ALIAS_TAKEN: { status: 409, title: 'The alias is taken', help: 'Choose another alias.' },
  TENANT_PROVIDERS_DISABLED: {
    status: 409,
    title: 'Tenants bring no providers here',
    help: 'Use a managed control plane, or ask the operator about TENANT_PROVIDERS.',
  },
  PROVIDER_ALIAS_NOT_ALLOWED: {
    status: 422,
    title: 'Only providers of the platform have an alias',
    help: 'Leave out alias and hidden.',
  },

  // what happened
  OPERATION_NOT_FOUND: { status: 404, title: 'There is no such operation', help: gone },
  RESUME_TOKEN_EXPIRED: {
    status: 410,
    title: 'The changes since this point are no longer kept',
    help: 'List again and watch without Last-Event-ID.',
  },
  RESUME_TOKEN_INVALID: {
    status: 400,
    title: 'The Last-Event-ID is not one of this watch',
    help: 'List again and watch without Last-Event-ID.',
  },
  QUOTA_EXCEEDED: {
    status: 429,
    title: 'The quota of the tenant is used up',
    help: 'Remove what is no longer needed, or ask the operator of the installation for a larger quota; GET /api/v1/tenants/{tenant}/quota shows both.',
  },
  RATE_LIMITED: {
    status: 429,
    title: 'Too many requests',
    retryable: true,
    help: 'Repeat the request after the time in Retry-After; the headers RateLimit-* say what is left. A watch replaces polling.',
  },
  WATCH_LIMIT: {
    status: 429,
    title: 'Too many open watches for this token or tenant',
    retryable: true,
    help: 'Close some; one watch can carry all kinds.',
  },
};
