/** The actions and objects that an audit log can have. */
import { ACCESS_MATRIX } from '../access/access-matrix';

/** What commands record, by the kind of object. */
const VERBS = {
  access: ['list', 'revoke'],
  agent: ['register', 'revoke'],
  audit: ['export'],
  backup: ['download'],
  'backup-bucket': ['remove', 'set'],
  'backup-download': ['create'],
  'browser-session': ['end', 'open'],
  ca: ['replace'],
  cluster: [
    'abort-upgrade',
    'back-up',
    'cancel-restore',
    'check',
    'create',
    'defragment',
    'delete',
    'explain',
    'export',
    'extend',
    'move',
    'override-window',
    'pause',
    'pause-upgrade',
    'plan-maintenance',
    'postpone-maintenance',
    'prepare-export',
    'protect',
    'release',
    'release-maintenance',
    'remediate',
    'repair',
    'restore',
    'resume',
    'resume-upgrade',
    'retry-upgrade',
    'rotate-ca',
    'start-maintenance',
    'terminate',
    'timeline',
    'unprotect',
    'update',
    'upgrade',
    'upgrade-kubernetes',
  ],
  'fleet-upgrade': ['abort', 'pause', 'resume', 'start'],
  invitation: ['accept', 'create', 'revoke'],
  'join-token': ['create', 'revoke'],
  'kernel-log': ['get'],
  kubeconfig: ['create'],
  logs: ['get'],
  machine: [
    'claim',
    'force-end',
    'join',
    'keep',
    'label',
    'lock',
    'power-cycle',
    'reboot',
    'remediate',
    'remove',
    'restart-kubelet',
    'return',
    'unkeep',
    'unlock',
    'wiped',
  ],
  'machine-class': ['create', 'delete'],
  'machine-join-token': ['create', 'revoke'],
  'offered-class': ['create', 'delete', 'set-quota'],
  platform: ['accept-loss', 'freeze', 'unfreeze'],
  provider: [
    'alias',
    'close',
    'create',
    'declare-lost',
    'delete',
    'reopen',
    'set-isolation',
    'withdraw-loss',
  ],
  quota: ['write'],
  'quota-defaults': ['write'],
  release: ['add', 'restore', 'withdraw'],
  'remediation-breaker': ['release'],
  'role-binding': ['bind', 'create', 'delete', 'update'],
  'service-address': ['adopt'],
  'sign-in-link': ['create'],
  size: ['create', 'restore', 'retire', 'update'],
  'standby-pool': ['set'],
  'support-consent': ['give', 'withdraw'],
  'support-session': ['elevate', 'end', 'open'],
  talosconfig: ['create'],
  template: ['export'],
  tenant: ['configure', 'create', 'delete', 'resume', 'suspend', 'update'],
  token: ['create', 'recover', 'reissue', 'revoke', 'rotate', 'update'],
  'version-policy': ['write'],
  webhook: ['create', 'delete', 'test', 'update'],
} as const;

type Kind = keyof typeof VERBS;
export type AuditAction =
  | 'login'
  | 'login.renew'
  | 'logout'
  | { [K in Kind]: `${K}.${(typeof VERBS)[K][number]}` }[Kind];

/** A denial, and a request of a support session, are named after their row of the access matrix. */
const REQUESTS = ACCESS_MATRIX.map(({ resource, verb }) => `${resource}.${verb}`);

const ACTIONS: ReadonlySet<string> = new Set([
  ...Object.entries(VERBS).flatMap(([kind, verbs]) => verbs.map((verb) => `${kind}.${verb}`)),
  ...REQUESTS,
  ...REQUESTS.map((request) => `support.${request}`),
  'login',
  'login.renew',
  'logout',
  'several',
]);

export const isAuditAction = (text: string): boolean => ACTIONS.has(text) || /^talos-api\.\w+$/.test(text);

const OBJECT_KINDS: ReadonlySet<string> = new Set([
  ...[...ACTIONS].map((action) => action.replace(/\..*/, '')),
  'machine-request',
  'standby',
]);

/** An object is its kind, usually followed by a slash and its name. */
export const isAuditObject = (text: string): boolean => OBJECT_KINDS.has(text.replace(/\/.+/s, ''));
