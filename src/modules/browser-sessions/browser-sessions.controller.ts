import { Controller, Req } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import type { FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { DomainError } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { HttpResponse } from '../../platform/http/http-response';
import { parsePart } from '../../platform/http/parse-part';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { hashToken, isSupportToken } from '../../platform/api-token';
import { Authenticator, type BrowserEntry } from '../access/authenticator';
import { isFromOurPages, RequestCredentials, type Credential } from '../access/credential';
import { SessionCookie } from '../access/session-cookie';
import { CreateLogin } from '../identity/create-login.command';
import { SignIn } from '../identity/sign-in';
import { invocationOf } from '../../platform/http/invocation-of';
import {
  createSignInLink,
  endBrowserSession,
  getBrowserSession,
  openBrowserSession,
  presentBrowserSession,
  type SignInLinkView,
} from './browser-sessions.schemas';
import { CreateSignInLink } from './create-sign-in-link.command';
import { EndBrowserSession } from './end-browser-session.command';
import { OpenBrowserSession } from './open-browser-session.command';

type Shown = z.output<typeof openBrowserSession.body>;
type View = ResponseOf<typeof openBrowserSession>;

@Controller()
export class BrowserSessionsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly authenticator: Authenticator,
    private readonly credentials: RequestCredentials,
    private readonly cookie: SessionCookie,
    private readonly signIn: SignIn,
    private readonly config: Config,
  ) {}

  @Route(openBrowserSession)
  async open(@Req() request: FastifyRequest): Promise<HttpResponse<View>> {
    const shown = parsePart('body', openBrowserSession.body, request.body ?? {}) as Shown;
    // Prevents login CSRF.
    if (!isFromOurPages(request)) {
      throw new DomainError('forbidden', 'CSRF_TOKEN_INVALID', 'the request came from another site');
    }
    const { secret } = await this.commands.execute(await this.commandFor(shown, request.id));
    return this.answer(secret, { 'set-cookie': this.cookie.write(secret) });
  }

  @Route(getBrowserSession)
  async get(@Req() request: FastifyRequest): Promise<HttpResponse<View | undefined>> {
    const credential = this.credentials.read(request);
    const entry = await this.entryOf(credential);
    if (entry === undefined || typeof credential !== 'object') {
      return new HttpResponse(undefined, { status: 204 });
    }
    return new HttpResponse(presentBrowserSession(entry, this.credentials.csrfToken(credential.secret)), {});
  }

  @Route(endBrowserSession)
  async end(@Req() request: FastifyRequest): Promise<HttpResponse<undefined>> {
    const credential = this.credentials.read(request);
    // Signing out inside a support session uses the operator's own identity.
    const entry = await this.entryOf(
      typeof credential === 'object' ? { ...credential, support: undefined } : undefined,
    );
    if (entry !== undefined) {
      await this.commands.execute(new EndBrowserSession(entry.sessionId, entry.principal, request.id));
    }
    return new HttpResponse(undefined, { headers: { 'set-cookie': this.cookie.clear() } });
  }

  @Route(createSignInLink)
  async link(
    @Checked() call: Call<typeof createSignInLink>,
    @Req() request: FastifyRequest,
  ): Promise<SignInLinkView> {
    const { SIGN_IN_LINKS: isOn, PUBLIC_URL: url } = this.config.values;
    // A browser session may not create sign-in links, or it could extend itself forever.
    if (!isOn || typeof this.credentials.read(request) === 'object') {
      throw new DomainError('refused', 'SIGN_IN_LINKS_DISABLED', '');
    }
    const command = new CreateSignInLink(invocationOf(call), call.principal);
    const { code, expiresAt } = await this.commands.execute(command);
    // A URL fragment stays out of server logs and Referer headers.
    return { url: new URL(`/#sign-in=${code}`, url).href, expiresAt: expiresAt.toISOString() };
  }

  private async commandFor({ token, code, verifier }: Shown, requestId: string): Promise<OpenBrowserSession> {
    if (token !== undefined && code === undefined && verifier === undefined) {
      if (isSupportToken(token)) {
        throw new DomainError(
          'unauthenticated',
          'TOKEN_INVALID',
          'a support session token cannot sign in a browser',
          {
            help: 'Sign in as yourself; the support sessions that you opened are in the console.',
          },
        );
      }
      return new OpenBrowserSession(await this.authenticator.authenticate(token), requestId, {});
    }
    if (token === undefined && code !== undefined && verifier === undefined) {
      const link = hashToken(code);
      return new OpenBrowserSession(await this.authenticator.followLink(link), requestId, { link });
    }
    if (token === undefined && code !== undefined && verifier !== undefined) {
      const login = await this.commands.execute(
        new CreateLogin(await this.signIn.redeem(code, verifier), requestId),
      );
      const principal = await this.authenticator.authenticate(login.token);
      return new OpenBrowserSession(principal, requestId, { id: login.row.id });
    }
    throw new DomainError('invalid', 'REQUEST_INVALID', 'send a token, a code, or a code with its verifier');
  }

  /** Resolves the browser session; undefined if signed out. */
  private async entryOf(credential: Credential | undefined): Promise<BrowserEntry | undefined> {
    if (typeof credential !== 'object') {
      return undefined;
    }
    try {
      return await this.authenticator.enter(credential);
    } catch (error) {
      if (error instanceof DomainError && error.code === 'BROWSER_SESSION_ENDED') {
        return undefined;
      }
      throw error;
    }
  }

  private async answer(
    secret: string,
    headers: Readonly<Record<string, string>>,
  ): Promise<HttpResponse<View>> {
    const entry = await this.authenticator.enter({ secret, support: undefined });
    return new HttpResponse(presentBrowserSession(entry, this.credentials.csrfToken(secret)), { headers });
  }
}
