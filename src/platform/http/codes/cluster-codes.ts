import { gone, type ProblemCode } from './problem-code';

export const CLUSTER_CODES: Readonly<Record<string, ProblemCode>> = {
  TEMPLATE_INVALID: {
    status: 422,
    title: 'The template is not valid',
    help: 'errors[] lists the file, line and fix for each error; nothing was changed.',
  },
  CHANGE_REFUSED: {
    status: 409,
    title: 'The change is not possible',
    help: 'errors[] names what cannot be changed and why; nothing was changed.',
  },
  MANAGED_CONTROL_PLANES_DISABLED: {
    status: 409,
    title: 'Managed control planes are disabled in this installation',
    help: 'Use machines of your own under ControlPlane, or ask the operator to turn them on.',
  },
  NOTHING_TO_RETRY: {
    status: 409,
    title: 'No halted or aborted rollout to retry',
    help: 'quorate cluster explain NAME says what it waits for.',
  },
  NOTHING_TO_ABORT: {
    status: 409,
    title: 'No upgrade is in progress',
    help: 'quorate cluster upgrade-status NAME says where it stands. To keep later ones from beginning, pause them.',
  },
  UPGRADE_ABORTED: {
    status: 409,
    title: 'The upgrade was aborted',
    help: 'quorate cluster retry-upgrade NAME begins it again; so does a sync to other versions.',
  },
  CLUSTER_MACHINE_NOT_FOUND: {
    status: 404,
    title: 'Machine not found in the cluster',
    help: 'quorate cluster machines NAME lists them.',
  },
  NOT_FORCEABLE: {
    status: 409,
    title: 'The machine cannot be force-removed',
    help: 'quorate stuck lists what waits, and what can safely be done. Only a deletion that waits for an offline provider is forced.',
  },
  CONTROL_PLANE_NOT_LOCKED: {
    status: 409,
    title: 'Control plane machines cannot be locked',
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
    help: 'Wait for the current replacement to finish (quorate operation list --cluster NAME).',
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
  UPGRADE_RUNNING: {
    status: 409,
    title: 'An upgrade has not finished',
    retryable: true,
    help: 'Wait for it to finish. If it halted or was aborted, retry it or sync to the running versions.',
  },
  CLUSTER_DELETING: {
    status: 409,
    title: 'The cluster is being deleted',
    retryable: true,
    help: 'Wait until its delete operation has succeeded, then use the name again.',
  },
  CLUSTER_NOT_READY: {
    status: 409,
    title: 'The cluster is not reachable yet',
    retryable: true,
    help: 'Wait for its operation: `quorate operation watch`.',
  },
};
