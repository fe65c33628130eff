import { z } from 'zod';
import { Time, timeOf } from '../../platform/http/names';
import { declareRoute, type ResponseOf } from '../../platform/http/route';
import type { BrowserEntry } from '../access/authenticator';
import { LoginCode } from '../identity/identity.schemas';
import { presentCaller, whoAmI } from '../tenancy/tokens.schemas';

const BrowserSessionView = z
  .strictObject({
    principal: whoAmI.response,
    csrfToken: z.string().describe('Send it with every change, in the header X-Quorate-CSRF.'),
    expiresAt: Time.describe(
      'The session ends earlier if its token does, or after an hour with no open page.',
    ),
  })
  .meta({ id: 'BrowserSession' });

export const presentBrowserSession = (
  { principal, expiresAt }: BrowserEntry,
  csrfToken: string,
): z.output<typeof BrowserSessionView> => ({
  principal: presentCaller(principal),
  csrfToken,
  expiresAt: timeOf(expiresAt),
});

export const openBrowserSession = declareRoute({
  id: 'openBrowserSession',
  method: 'POST',
  path: 'session',
  tag: 'Identity',
  summary: 'Signs a browser in',
  description:
    "Accepts a token, a sign-in link code, or a login code and verifier. Sets an HttpOnly cookie. The session has the token's permissions and ends with it.",
  access: 'public',
  body: z.strictObject({
    token: z.string().min(1).max(200).optional(),
    code: LoginCode.optional(),
    verifier: z.string().min(43).max(128).optional(),
  }),
  status: 201,
  response: BrowserSessionView,
});

export const getBrowserSession = declareRoute({
  id: 'getBrowserSession',
  method: 'GET',
  path: 'session',
  tag: 'Identity',
  summary: 'Returns the current browser session, or 204 if signed out',
  access: 'public',
  headers: {
    'X-Quorate-Support':
      "ID of a support session opened by this session's token. On any route, runs the request in that support session.",
  },
  secret: true,
  response: BrowserSessionView,
  alternatives: { 204: undefined },
});

export const endBrowserSession = declareRoute({
  id: 'endBrowserSession',
  method: 'DELETE',
  path: 'session',
  tag: 'Identity',
  summary: 'Signs the browser out and closes its watches',
  access: 'public',
  headers: {
    'X-Quorate-CSRF': 'With a cookie, every request that is not a GET needs the csrfToken of its session.',
  },
});

export const createSignInLink = declareRoute({
  id: 'createSignInLink',
  method: 'POST',
  path: 'sign-in-links',
  tag: 'Identity',
  summary: 'Creates a single-use sign-in link for the caller, valid for ten minutes',
  description: 'Requires SIGN_IN_LINKS, which is intended for single-user machines.',
  access: { resource: 'sign-in-link', verb: 'create' },
  status: 201,
  secret: true,
  response: z.strictObject({ url: z.string(), expiresAt: Time }).meta({ id: 'SignInLink' }),
});

export type SignInLinkView = ResponseOf<typeof createSignInLink>;
