import { gone, type ProblemCode } from './problem-code';

export const CLUSTER_CODES: Readonly<Record<string, ProblemCode>> = {
  TEMPLATE_INVALID: {
    status: 422,
    title: 'The template is not valid',
    help: 'Fix the listed errors; nothing was changed.',
  },
  CONSENT_REQUIRED: {
    status: 409,
    title: 'The change needs your consent',
    help: 'If you intend the listed effects, accept their kinds: --accept or --yes in the CLI, and accept in the API.',
  },
  CHANGE_WOULD_REVERT: {
    status: 409,
    title: "The sync would revert another writer's changes",
    help: 'Copy those changes into your template, or sync without --no-revert (noRevert in the API).',
  },
  CHANGE_REFUSED: {
    status: 409,
    title: 'The change is not possible',
    help: 'The listed errors say what cannot be changed and why; nothing was changed.',
  },
  MANAGED_CONTROL_PLANES_DISABLED: {
    status: 409,
    title: 'Managed control planes are disabled in this installation',
    help: 'Use machines of your own under ControlPlane, or ask the operator to turn them on.',
  },
  NO_GATEWAY_PORT: {
    status: 409,
    title: 'The cluster needs a gateway port, and none is free',
    help: 'Use machines that connect by SideroLink, or ask the operator to widen KUBE_GATEWAY_CLUSTER_PORTS.',
  },
  NOTHING_PLANNED: {
    status: 409,
    title: 'No maintenance is planned',
    help: 'See what is planned: quorate cluster window show NAME.',
  },
  ALREADY_POSTPONED: {
    status: 409,
    title: 'The upgrade was already postponed',
    help: 'Exclude dates from the maintenance window, or name an exact version in the template.',
  },
  NOTHING_TO_RETRY: {
    status: 409,
    title: 'No halted or aborted rollout to retry',
    help: 'See what the cluster is waiting for: quorate cluster explain NAME.',
  },
  NOTHING_TO_ABORT: {
    status: 409,
    title: 'No upgrade is in progress',
    help: 'Check quorate cluster rollout status NAME. To block future upgrades, pause them.',
  },
  UPGRADE_ABORTED: {
    status: 409,
    title: 'The upgrade was aborted',
    help: 'To start it again, run quorate cluster rollout retry NAME, or sync another Talos version. To hold a later change, run quorate cluster pause NAME, which also holds repairs.',
  },
  CLUSTER_MACHINE_NOT_FOUND: {
    status: 404,
    title: 'Machine not found in the cluster',
    help: 'List the machines: quorate cluster machine list NAME.',
  },
  NOT_FORCEABLE: {
    status: 409,
    title: 'The machine cannot be force-removed',
    help: 'Only a stuck removal can be forced. For safe fixes, run quorate stuck.',
  },
  CONTROL_PLANE_NOT_LOCKED: {
    status: 409,
    title: 'Control plane machines cannot be locked',
    help: 'Pause its upgrades (quorate cluster rollout pause), or keep the machine from being replaced (quorate cluster machine protect).',
  },
  LOCKED_BY_TEMPLATE: {
    status: 409,
    title: 'The template locks the machine',
    help: 'Remove locked from its Machine document and sync.',
  },
  MACHINE_LEAVING: {
    status: 409,
    title: 'The machine is leaving the cluster',
    help: 'See what the cluster is waiting for: quorate cluster explain NAME.',
  },
  REPLACEMENT_PENDING: {
    status: 409,
    title: 'Another machine is being replaced',
    retryable: true,
    help: 'Wait for the current replacement to finish (quorate operation list --cluster NAME).',
  },
  CLUSTER_NAME_TAKEN: {
    status: 409,
    title: 'The cluster name is taken',
    help: 'Choose another name, or change the cluster with quorate cluster pool add, scale or resize.',
  },
  CLUSTER_NOT_FOUND: { status: 404, title: 'Cluster not found', help: gone },
  REVISION_NOT_FOUND: {
    status: 404,
    title: 'Revision not found',
    help: 'Only recent revisions are kept: quorate template history NAME.',
  },
  CA_ROTATION_RUNNING: {
    status: 409,
    title: 'A CA rotation is already in progress',
    retryable: true,
    help: 'Wait for the rotation to finish: quorate cluster explain NAME.',
  },
  SIGNING_KEY_NEEDS_TALOS: {
    status: 409,
    title: 'A new signing key needs Talos 1.14',
    help: 'Upgrade the cluster to Talos 1.14 first, or rotate without a new signing key.',
  },
  DISCOVERY_IDENTITY_NEEDED: {
    status: 409,
    title: 'A new discovery identity could cost etcd its quorum',
    help: 'Rotate without a new discovery identity, or when the control plane no longer depends on KubeSpan.',
  },
  UPGRADE_RUNNING: {
    status: 409,
    title: 'A rollout has not finished',
    retryable: true,
    help: 'Correct the template, unlock the machine or resume the rollout, as this advises: quorate cluster explain NAME.',
  },
  TALOS_WITHDRAWN: {
    status: 409,
    title: 'The Talos release has been withdrawn',
    help: 'Set the release that the machines run, or a newer one, in the template, and sync it.',
  },
  CLUSTER_DELETING: {
    status: 409,
    title: 'The cluster is being deleted',
    retryable: true,
    help: 'Wait until its delete operation has succeeded, then use the name again.',
  },
  CLUSTER_PROTECTED: {
    status: 409,
    title: 'The cluster is protected from deletion',
    help: 'To delete it, first run: quorate cluster unprotect NAME.',
  },
  CLUSTER_EXPIRES: {
    status: 409,
    title: 'The cluster has a lifetime',
    help: 'To protect it, first run: quorate cluster set ttl NAME off.',
  },
  NO_LIFETIME: {
    status: 409,
    title: 'The cluster does not expire',
    help: 'To give it a lifetime, run: quorate cluster set ttl NAME DURATION.',
  },
  BACKUP_REQUIRED: {
    status: 409,
    title: 'The cluster has no backup',
    help: 'Run quorate cluster status NAME to see why. To delete it with all its data, set allowUnprotected (--allow-unprotected).',
  },
  CHECK_NOT_FOUND: {
    status: 404,
    title: 'Check not found',
    help: 'It has expired, or its Job was deleted. Start another: quorate cluster check NAME.',
  },
  COMPONENT_UNAVAILABLE: {
    status: 503,
    title: 'The control-plane component is unavailable',
    retryable: true,
    help: 'Check the machine: quorate cluster machine list NAME.',
  },
  CLUSTER_NOT_READY: {
    status: 409,
    title: 'The cluster is not reachable yet',
    retryable: true,
    help: 'Wait for its operation: `quorate operation watch`.',
  },
};
