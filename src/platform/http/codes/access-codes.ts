/** Refusals for who somebody is, and where they may be: part of problem-codes.ts. */
import { gone, type ProblemCode } from './problem-code';

export const ACCESS_CODES: Readonly<Record<string, ProblemCode>> = {
  // who asks
  TOKEN_MISSING: {
    status: 401,
    title: 'No token was sent',
    help: 'Send the header Authorization: Bearer <token>.',
  },
  TOKEN_INVALID: {
    status: 401,
    title: 'The token is not valid',
    help: 'It is wrong, expired or revoked: ask an admin of the tenant for a new one.',
  },
  BROWSER_SESSION_ENDED: {
    status: 401,
    title: 'This browser is no longer signed in',
    help: 'Sign in again. A session ends after twelve hours, an hour without an open page, or with its token.',
  },
  CSRF_TOKEN_INVALID: {
    status: 403,
    title: 'The request does not come from a page of this installation',
    help: 'With a cookie, send the csrfToken of GET /api/v1/session in the header X-Quorate-CSRF.',
  },
  SIGN_IN_LINK_INVALID: {
    status: 401,
    title: 'The sign-in link is used up or too old',
    help: 'Make another: quorate console. A link is good for ten minutes, and once.',
  },
  SIGN_IN_LINKS_DISABLED: {
    status: 409,
    title: 'There are no sign-in links here',
    help: 'Sign in with an identity provider or a token. Only a token makes links, and only where SIGN_IN_LINKS is on.',
  },
  FORBIDDEN: {
    status: 403,
    title: 'The role of this token may not do this',
    help: 'Ask an admin of the tenant for a token with a higher role.',
  },

  MANAGED_RESOURCE: {
    status: 403,
    title: 'It belongs to the platform',
    help: 'Machines of a managed control plane are looked after by the platform; ask its operator.',
  },

  // tenancy
  TENANT_NOT_FOUND: { status: 404, title: 'There is no such tenant', help: gone },
  TENANT_NAME_TAKEN: { status: 409, title: 'The name of the tenant is taken', help: 'Choose another name.' },
  TOKEN_NOT_FOUND: { status: 404, title: 'There is no such token', help: gone },
  TOKEN_NAME_TAKEN: {
    status: 409,
    title: 'The name of the token is taken',
    help: 'Choose another name; names of revoked tokens are not used again.',
  },
  TOKEN_ROLE_INVALID: {
    status: 422,
    title: 'The role does not exist in this tenant',
    help: 'Tenants know viewer, operator and admin; the platform tenant knows platform-support, platform-admin and platform-auditor.',
  },

  TENANT_HAS_ADMIN: {
    status: 409,
    title: 'The tokens of a tenant are made by its admins',
    help: 'Only its first admin is made by the platform at once. To look into its clusters open a support session: quorate support open. For a tenant that has lost its admin tokens: quorate token create NAME --role admin --recovery WHY; it works after a day.',
  },

  // people
  ISSUER_NOT_FOUND: {
    status: 404,
    title: 'There is no such identity provider',
    help: 'GET /api/v1/auth/issuers lists them; whoever runs the installation adds one in OIDC_ISSUERS.',
  },
  ISSUER_UNAVAILABLE: {
    status: 503,
    title: 'The identity provider does not answer',
    retryable: true,
    help: 'Log in a little later, or work with a token.',
  },
  ISSUER_WITHOUT_DEVICES: { status: 409, title: 'It has no device flow', help: 'Log in with --browser.' },
  LOGIN_FAILED: { status: 401, title: 'The login failed', help: 'Begin anew: a code is good once.' },
  LOGIN_NOT_ALLOWED: {
    status: 403,
    title: 'No group of yours has a role here',
    help: 'Ask an admin of the tenant to run: quorate member add ISSUER:GROUP --role ROLE.',
  },
  LOGIN_TENANT_NEEDED: {
    status: 409,
    title: 'You have a role in several tenants',
    help: 'Say in which one to work: quorate login URL --browser --tenant NAME.',
  },
  LOGIN_REDIRECT_INVALID: { status: 400, title: 'The login does not lead there', help: 'See the detail.' },
  ROLE_BINDING_NOT_FOUND: { status: 404, title: 'There is no such role binding', help: gone },
  ROLE_BINDING_EXISTS: {
    status: 409,
    title: 'The group has a role already',
    help: 'Remove it first: quorate member remove ISSUER:GROUP.',
  },

  // support sessions
  SUPPORT_NOT_ALLOWED: {
    status: 409,
    title: 'Support may not look there',
    help: 'Name clusters with a managed control plane, or have an admin of the tenant run: quorate support allow.',
  },
  SUPPORT_OUT_OF_SCOPE: {
    status: 409,
    title: 'The support session does not name this cluster',
    help: 'quorate support list shows what it names. Open another session for more.',
  },
  SUPPORT_SESSION_ENDED: {
    status: 401,
    title: 'The support session is over',
    help: 'It expired or was ended; quorate support list says by whom. Open another when there is a reason.',
  },
  SUPPORT_SESSION_CLOSED: {
    status: 409,
    title: 'A support session that is over is not elevated',
    help: 'Open another when there is a reason: quorate support open.',
  },
  SUPPORT_SESSION_NOT_FOUND: { status: 404, title: 'There is no such support session', help: gone },
};
