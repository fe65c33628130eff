import { gone, type ProblemCode } from './problem-code';

export const ACCESS_CODES: Readonly<Record<string, ProblemCode>> = {
  // Authentication errors.
  TOKEN_MISSING: {
    status: 401,
    title: 'No token was sent',
    help: 'Send the header Authorization: Bearer <token>.',
  },
  TOKEN_INVALID: {
    status: 401,
    title: 'The token is not valid',
    help: 'The token is incorrect, expired or revoked. If it came from a login, log in again. For an API token, ask an admin for a new one.',
  },
  BROWSER_SESSION_ENDED: {
    status: 401,
    title: 'This browser is no longer signed in',
    help: 'Sign in again. A session ends after twelve hours, an hour without an open page, or with its token.',
  },
  CSRF_TOKEN_INVALID: {
    status: 403,
    title: 'CSRF check failed',
    help: 'With a cookie, send the csrfToken of GET /api/v1/session in the header X-Quorate-CSRF.',
  },
  SIGN_IN_LINK_INVALID: {
    status: 401,
    title: 'The sign-in link has expired or was already used',
    help: 'Create a new link: quorate console. Each link works once, within ten minutes.',
  },
  SIGN_IN_LINKS_DISABLED: {
    status: 409,
    title: 'Sign-in links are not available',
    help: 'Sign in with an identity provider or a token. Creating a link requires a token and SIGN_IN_LINKS enabled.',
  },
  FORBIDDEN: {
    status: 403,
    title: "The token's role does not allow this action",
    help: 'Ask an admin of the tenant for a token with a higher role.',
  },

  MANAGED_RESOURCE: {
    status: 403,
    title: 'The resource is managed by the platform',
    help: 'The platform maintains the machines of managed control planes. Contact the operator.',
  },

  // Tenancy errors.
  TENANT_NOT_FOUND: { status: 404, title: 'Tenant not found', help: gone },
  TENANT_NAME_TAKEN: {
    status: 409,
    title: 'The tenant name is already in use',
    help: 'Choose another name.',
  },
  TENANT_NOT_SUSPENDED: {
    status: 409,
    title: 'The tenant is not suspended',
    help: 'Ask the tenant to delete the cluster, or suspend it first: quorate tenant suspend NAME.',
  },
  TENANT_SUSPENDED: {
    status: 409,
    title: 'The tenant is suspended',
    help: 'Its clusters keep running. Ask the platform operator to resume it.',
  },
  TENANT_DELETED: {
    status: 404,
    title: 'The tenant is deleted',
    help: 'Operators can still read its audit log and usage.',
  },
  TENANT_HAS_CLUSTERS: {
    status: 409,
    title: 'The tenant still has clusters',
    help: 'Its members must delete them first. If the tenant is suspended, run quorate cluster platform terminate for each.',
  },
  TENANT_IS_PLATFORM: {
    status: 409,
    title: 'This is the platform tenant',
    help: 'To stop all changes, use quorate platform freeze.',
  },
  INVITATION_INVALID: {
    status: 404,
    title: 'The invitation is not valid',
    help: 'It was used, revoked or has expired, or the link is incomplete. Ask for a new one.',
  },
  INVITATION_NOT_FOUND: {
    status: 404,
    title: 'Invitation not found',
    help: 'quorate invitation list shows the IDs.',
  },
  INVITATION_ACCEPTED: {
    status: 409,
    title: 'The invitation was already accepted',
    help: 'Remove the access that it gave: quorate token revoke NAME, or quorate member remove.',
  },
  INVITATION_NEEDS_LOGIN: {
    status: 409,
    title: 'The invitation needs a sign-in',
    help: 'Open the link in a browser. Afterwards, use quorate login URL --browser.',
  },
  TOKEN_NOT_FOUND: { status: 404, title: 'Token not found', help: gone },
  TOKEN_NAME_TAKEN: {
    status: 409,
    title: 'The token name is already in use',
    help: 'Choose another name; names of revoked tokens cannot be reused.',
  },
  TOKEN_ROLE_INVALID: {
    status: 422,
    title: 'The role does not exist in this tenant',
    help: 'Tenant roles are guest, viewer, operator and admin; platform roles are platform-support, platform-admin and platform-auditor.',
  },

  TENANT_HAS_ADMIN: {
    status: 409,
    title: "Only a tenant's admins can create its tokens",
    help: 'The platform can create only the first admin token without a delay. To view the clusters, open a support session: quorate support open. If the tenant has lost its admin tokens: quorate token create NAME --role admin --recovery WHY; the token becomes valid after 24 hours.',
  },

  // User login errors.
  ISSUER_NOT_FOUND: {
    status: 404,
    title: 'Identity provider not found',
    help: 'GET /api/v1/auth/issuers lists the identity providers; operators add them in OIDC_ISSUERS.',
  },
  ISSUER_UNAVAILABLE: {
    status: 503,
    title: 'The identity provider is unavailable',
    retryable: true,
    help: 'Try again later, or use a token.',
  },
  ISSUER_WITHOUT_DEVICES: {
    status: 409,
    title: 'The identity provider does not support the device flow',
    help: 'Log in with --browser.',
  },
  TOO_MANY_GROUPS: {
    status: 409,
    title: 'The identity provider omitted your groups',
    help: 'Ask its administrator to send only the groups that are assigned to this application.',
  },
  JOB_NOT_ALLOWED: {
    status: 403,
    title: 'The job has no role here',
    help: 'Ask an admin of the tenant to run: quorate member add ISSUER:SUBJECT --role ROLE. The subject must match exactly.',
  },
  JOB_TOKEN_INVALID: {
    status: 401,
    title: "The job's token is not accepted",
    help: 'The job needs a current token with the audience of a workload issuer in OIDC_ISSUERS.',
  },
  JOB_TOKEN_USED: {
    status: 401,
    title: "The job's token was already exchanged for a login",
    help: 'A token gives one login in one tenant. Run the commands of a job with the same XDG_CACHE_HOME, or give the job another token.',
  },
  SUBJECT_NOT_EXACT: {
    status: 422,
    title: 'A job is named by its exact subject',
    help: 'Add one member for each subject, such as github:repo:acme/shop:ref:refs/heads/main. A refused job shows its own.',
  },
  LOGIN_FAILED: { status: 401, title: 'The login failed', help: 'Log in again: each code works only once.' },
  LOGIN_NOT_ALLOWED: {
    status: 403,
    title: 'None of your groups has a role here',
    help: 'Ask an admin of the tenant to run: quorate member add ISSUER:GROUP --role ROLE. For you alone, the group is user:ADDRESS.',
  },
  GRANT_CLUSTER_DELETED: {
    status: 403,
    title: 'The role is for a deleted cluster',
    help: 'A role does not pass to a new cluster of the same name. Ask an admin of the tenant to run: quorate member set-role ISSUER:GROUP ROLE --cluster CLUSTERS.',
  },
  SERVERS_UPGRADING: {
    status: 503,
    title: 'Quorate is being upgraded',
    retryable: true,
    help: 'Try again when all servers run the same release.',
  },
  MEMBER_AMBIGUOUS: {
    status: 409,
    title: 'The name does not identify one person',
    help: "Use the person's current address, or invite them: quorate invitation create NAME --role ROLE. You can then limit the role with quorate member set-role.",
  },
  LOGIN_TENANT_NEEDED: {
    status: 409,
    title: 'You have a role in several tenants',
    help: 'Choose a tenant: quorate login URL --browser --tenant NAME.',
  },
  LOGIN_REDIRECT_INVALID: {
    status: 400,
    title: 'The login redirect is not allowed',
    help: 'See the detail.',
  },
  ROLE_BINDING_NOT_FOUND: { status: 404, title: 'Role binding not found', help: gone },
  ROLE_BINDING_EXISTS: {
    status: 409,
    title: 'The member already has a role',
    help: 'Change its role instead: quorate member set-role ISSUER:GROUP ROLE.',
  },
  PERSON_NOT_FOUND: {
    status: 404,
    title: 'Person not found',
    help: 'quorate access list shows who has access. To remove a group, run quorate member remove; to end a support session, quorate support end.',
  },
  PERSON_AMBIGUOUS: {
    status: 409,
    title: 'The name fits several people',
    help: 'Repeat the command with one of the choices. A token belongs to one tenant, which you name with --tenant.',
  },
  CANNOT_KEEP: {
    status: 422,
    title: 'Only what the person created can be kept',
    help: 'Name a created token, or the ID of a join token. An invitation can stay only with the token that created it.',
  },
  LAST_ADMIN: {
    status: 409,
    title: 'No other admin would be left',
    help: 'First give the role to another API token or member, without an end. A member counts once somebody has signed in with its role. quorate access list shows who has which role.',
  },

  // Support session errors.
  SUPPORT_NOT_ALLOWED: {
    status: 409,
    title: 'Support access is not allowed',
    help: 'Name clusters with a managed control plane, or have an admin of the tenant run: quorate support allow.',
  },
  SUPPORT_OUT_OF_SCOPE: {
    status: 409,
    title: 'The support session does not include this cluster',
    help: "quorate support list shows the session's clusters. Open another session for others.",
  },
  SUPPORT_SESSION_ENDED: {
    status: 401,
    title: 'The support session has ended',
    help: 'The session expired or was ended; quorate support list shows by whom. Open a new one if needed.',
  },
  SUPPORT_SESSION_CLOSED: {
    status: 409,
    title: 'An ended support session cannot be elevated',
    help: 'Open a new session if needed: quorate support open.',
  },
  SUPPORT_SESSION_NOT_FOUND: { status: 404, title: 'Support session not found', help: gone },
};
