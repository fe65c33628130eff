import { createHash, randomBytes } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { bindingsOf } from '../../domain/access/choose-binding';
import { subjectOf } from '../../domain/access/person';
import { DomainError } from '../../domain/shared/errors';
import { DerivedKeys } from '../../platform/http/derived-keys';
import { newId } from '../../platform/ids';
import { admitRedirect, PublicUrl } from './admit-redirect';
import { chooseLogin, refuseLogin, type LoginScope } from './choose-login';
import {
  IdentityProviders,
  type DeviceLogin,
  type Issuer,
  type Person,
  type Unconfirmed,
} from '../access/identity-providers';
import { loggingFailure } from './log-failed-login';
import { People } from './people';
import { SignInRepository } from './sign-in.repository';

export interface LoginRequest extends LoginScope {
  /** The final redirect target: a local program or a page of this installation. */
  readonly redirect: string;
  /** The client's OAuth state, which is returned to it. */
  readonly state: string;
  /** SHA-256 of the client's secret, which is needed to redeem the code. */
  readonly challenge: string;
  readonly purpose?: 'login' | 'invitation' | undefined;
}

interface Expiring {
  /** The expiry, in Unix milliseconds. */
  readonly expiresAt: number;
}

interface Pending extends LoginRequest, Expiring {
  readonly issuer: string;
  readonly nonce: string;
  readonly verifier: string;
}

interface PendingDevice extends LoginScope, Expiring {
  readonly issuer: string;
  /** The ID of the token that the login will create. */
  readonly id: string;
  readonly deviceCode: string;
  readonly verifier?: string | undefined;
}

/** The code to show to the user, and the secret for polling. */
export interface StartedDeviceLogin extends Omit<DeviceLogin, 'deviceCode' | 'verifier'> {
  readonly code: string;
}

/** The content of a login code. Its ID becomes the token's ID, so it works only once. */
export interface Granted extends Expiring {
  readonly id: string;
  readonly tenantId: string;
  readonly bindingIds: readonly string[];
  readonly groups: readonly string[];
  readonly cluster?: string | undefined;
  readonly subject: string;
  /** The person's verified address. Absent for a job. */
  readonly address?: string | null;
}

/** A user whom an identity provider has vouched for, and who may have no role yet. */
export interface Identified extends Expiring, Pick<Granted, 'groups' | 'address'> {
  readonly issuer: Issuer;
  /** The person's name, without the issuer. */
  readonly subject: string;
}

interface Redeemable extends Expiring {
  readonly challenge: string;
}

const LOGIN_MS = 10 * 60_000;
const CODE_MS = 60_000;
/** By default, nginx allows 4 KiB for all headers of a response. This leaves room for the rest of a redirect. */
const MAX_PARAMETER_LENGTH = 2_000;
const STORED_CODE = /^stored\.[\w-]{43}$/;
const secret = (): string => randomBytes(32).toString('base64url');

/**
 * OpenID Connect login that any replica can continue. The flow's state is encrypted into `state`, and the client redeems the resulting code with
 * PKCE, which both legs use. There is no cookie, so there is no CSRF.
 */
@Injectable()
export class SignIn {
  constructor(
    private readonly providers: IdentityProviders,
    private readonly directory: SignInRepository,
    private readonly people: People,
    private readonly keys: DerivedKeys,
    private readonly publicUrl: PublicUrl,
  ) {}

  begin(request: LoginRequest): Promise<URL> {
    return loggingFailure(async () => {
      admitRedirect(request.redirect, this.publicUrl);
      const issuer = this.find(request.issuer);
      const nonce = secret();
      const verifier = secret();
      const pending: Pending = {
        ...request,
        issuer: issuer.name,
        nonce,
        verifier,
        expiresAt: Date.now() + LOGIN_MS,
      };
      const state = this.keys.seal('login', JSON.stringify(pending));
      return this.providers.begin(issuer, { state, nonce, verifier });
    });
  }

  /** Returns the redirect to the client, with a code or an error. */
  async finish(query: URLSearchParams): Promise<URL> {
    const state = query.get('state') ?? '';
    const pending = (await loggingFailure(async () => this.open('login', state))) as Pending;
    const to = new URL(pending.redirect);
    to.searchParams.set('state', pending.state);
    try {
      to.searchParams.set('code', await loggingFailure(() => this.createCode(pending, state, query)));
    } catch (error) {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      to.searchParams.set('error', error.code);
      to.searchParams.set('error_description', fitInRedirect(error.message));
    }
    return to;
  }

  private async createCode(pending: Pending, state: string, query: URLSearchParams): Promise<string> {
    const { nonce, verifier, challenge } = pending;
    const issuer = this.find(pending.issuer);
    const person = await this.providers.finish(issuer, query, { state, nonce, verifier });
    if (pending.purpose === 'invitation') {
      const offered = await this.directory.offered(person, issuer.realm);
      const { name, ...user } = await this.people.recognize(issuer, person, offered);
      const identified: Identified = { ...user, issuer, subject: name, expiresAt: Date.now() + CODE_MS };
      return this.sealCode('identity-code', { ...identified, challenge });
    }
    const granted = await this.grant(issuer, person, { ...pending, id: newId() });
    return this.sealCode('login-code', { ...granted, challenge });
  }

  /** A code that fits is not stored, which saves a write. */
  private async sealCode(purpose: string, content: Redeemable): Promise<string> {
    const sealed = this.keys.seal(purpose, JSON.stringify(content));
    if (sealed.length <= MAX_PARAMETER_LENGTH) {
      return sealed;
    }
    const id = `stored.${secret()}`;
    await this.directory.storeCode(id, sealed, new Date(content.expiresAt));
    return id;
  }

  /** Verifies a login code with its PKCE verifier. Throws LOGIN_FAILED. */
  async redeem(code: string, verifier: string): Promise<Granted> {
    return (await this.verify('login-code', code, verifier)) as Granted;
  }

  /** Like `redeem`, for a login that was begun to accept an invitation. */
  async identify(code: string, verifier: string): Promise<Identified> {
    return (await this.verify('identity-code', code, verifier)) as Identified;
  }

  private verify(purpose: string, code: string, verifier: string): Promise<Expiring> {
    return loggingFailure(async () => {
      const sealed = STORED_CODE.test(code) ? await this.directory.findCode(code) : code;
      const opened = this.open(purpose, sealed ?? '') as Redeemable;
      if (createHash('sha256').update(verifier).digest('base64url') !== opened.challenge) {
        throw new DomainError('unauthenticated', 'LOGIN_FAILED', 'another client began this login');
      }
      return opened;
    });
  }

  beginDevice(input: LoginScope): Promise<StartedDeviceLogin> {
    return loggingFailure(async () => {
      const issuer = this.find(input.issuer);
      const { deviceCode, verifier, ...shown } = await this.providers.beginDevice(issuer);
      const expiresAt = Date.now() + shown.expiresInSeconds * 1000;
      const pending: PendingDevice = {
        ...input,
        issuer: issuer.name,
        id: newId(),
        deviceCode,
        verifier,
        expiresAt,
      };
      return { ...shown, code: this.keys.seal('device-login', JSON.stringify(pending)) };
    });
  }

  /** Polls a device login. Throws LOGIN_FAILED. */
  finishDevice(code: string): Promise<Granted | Unconfirmed> {
    return loggingFailure(async () => {
      const pending = this.open('device-login', code) as PendingDevice;
      const issuer = this.find(pending.issuer);
      const person = await this.providers.finishDevice(issuer, pending.deviceCode, pending.verifier);
      return typeof person === 'string' ? person : this.grant(issuer, person, pending);
    });
  }

  private async grant(
    issuer: Issuer,
    person: Person,
    input: LoginScope & { readonly id: string },
  ): Promise<Granted> {
    const unsettled = await this.directory.offered(person, issuer.realm);
    // Nothing is stored about a user who has no role anywhere.
    if (unsettled.length === 0) {
      throw refuseLogin(person, input);
    }
    const { name, ...user } = await this.people.recognize(issuer, person, unsettled);
    const subject = subjectOf(issuer.name, name);
    const offered = bindingsOf(await this.directory.offered(person, issuer.realm), { ...person, subject });
    return {
      ...chooseLogin(offered, input, () => refuseLogin(person, input)),
      ...user,
      id: input.id,
      cluster: input.cluster,
      subject,
      expiresAt: Date.now() + CODE_MS,
    };
  }

  private find(name: string | undefined): Issuer {
    const { issuers } = this.providers;
    const found =
      name === undefined && issuers.length === 1 ? issuers[0] : issuers.find((i) => i.name === name);
    if (found === undefined) {
      const known = issuers.map((issuer) => issuer.name).join(', ') || 'none is configured';
      throw new DomainError('not-found', 'ISSUER_NOT_FOUND', `specify an issuer: ${known}`);
    }
    return found;
  }

  private open(purpose: string, sealed: string): Expiring {
    let opened: Expiring | undefined;
    try {
      opened = JSON.parse(this.keys.open(purpose, sealed)) as Expiring;
    } catch {
      // the sealed value is forged or modified
    }
    if (opened === undefined || opened.expiresAt < Date.now()) {
      const reason =
        opened === undefined ? "the login's code or state is not valid" : 'the login has expired';
      throw new DomainError('unauthenticated', 'LOGIN_FAILED', reason);
    }
    return opened;
  }
}

/** Shortens a message, such as a list of groups or tenants, to what a redirect has room for. */
function fitInRedirect(message: string): string {
  let kept = message.slice(0, MAX_PARAMETER_LENGTH);
  while (new URLSearchParams({ kept }).toString().length > MAX_PARAMETER_LENGTH) {
    kept = kept.slice(0, -20);
  }
  return kept === message ? message : `${kept}...`;
}
