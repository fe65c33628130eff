/** Registers the agent and renews its certificate, also an expired one. It registers again if that is refused. */
import { status } from '@grpc/grpc-js';
import { readFile } from 'node:fs/promises';
import { ProviderServiceService } from '../../generated/proto/quorate/provider/v1/provider';
import type { UnaryMethod } from '../../platform/plumbing/grpc-unary';
import { RELEASE } from '../../platform/release';
import { createCertificateRequest, identityProblem, renewalTime, type AgentIdentity } from './agent-identity';
import type { AgentLog } from './agent-log';
import { BackOff } from './back-off';
import type { IdentityStore } from './identity-store';
import { ProviderConnection, statusOf, messageOf, type CallLimits } from './provider-connection';
import { isAborted, pause, throwIfAborted, unlessAborted } from './wait';

const CALL_MS = 10_000;
const CONTRACT_VERSIONS = ['v1'];
/** A certificate check is cached this long, because calls come in bursts. */
const VERIFIED_MS = 1_000;
/** Sleep in short steps, because one long timer would miss a change of the wall clock. */
const MAX_SLEEP_MS = 30_000;

export interface SessionOptions {
  readonly endpoint: string;
  readonly caFile: string;
  readonly joinToken: string;
  readonly agentName: string;
  readonly softwareVersion: string;
  readonly store: IdentityStore;
  readonly log: AgentLog;
  /** Ends the session, including any registration in progress. */
  readonly signal: AbortSignal;
}

interface Standing {
  readonly identity: AgentIdentity;
  readonly connection: ProviderConnection;
}

export class AgentSession {
  private standing: Promise<Standing> | undefined;
  /** The current identity and connection; undefined during a registration. */
  private live: Standing | undefined;
  private sound: { readonly standing: Standing; readonly until: number } | undefined;
  /** A successful registration does not reset the refusal backoff, so a rejected certificate causes no busy loop. */
  private readonly registration = new BackOff({ firstMs: 500, maxMs: 5_000 });
  private readonly refusal = new BackOff({ firstMs: 2_000, maxMs: 60_000 });
  private mustWaitMs = 0;
  private refused: AgentIdentity | undefined;
  private isUnreachable = false;
  /** From the last heartbeat's answer. */
  serverVersion: string | undefined;

  constructor(private readonly options: SessionOptions) {}

  /** Waits for registration if needed, then makes the call once. */
  async call<Req, Res>(method: UnaryMethod<Req, Res>, request: Req, limits: CallLimits): Promise<Res> {
    const { identity, connection } = await unlessAborted(this.stand(), limits.signal);
    try {
      const response = await connection.call(method, request, limits);
      this.heard();
      return response;
    } catch (error) {
      this.handleError(error, identity);
      throw statusOf(error) === status.UNIMPLEMENTED ? this.versionMismatch(method.path) : error;
    }
  }

  /** Renews the certificate before it expires, until the session ends. */
  async keepCertificate(): Promise<void> {
    const { signal, log } = this.options;
    const backOff = new BackOff({ firstMs: 1_000, maxMs: 60_000 });
    while (!signal.aborted) {
      try {
        const standing = await this.stand();
        await this.sleepUntil(renewalTime(standing.identity.certificatePem, new Date()), standing);
        await this.renew(standing);
        backOff.reset();
      } catch (error) {
        if (!isAborted(signal)) {
          log.warn('certificate renewal failed, will retry', { reason: messageOf(error) });
          await pause(backOff.nextMs(), signal);
        }
      }
    }
  }

  async close(): Promise<void> {
    const standing = await this.standing?.catch(() => undefined);
    standing?.connection.retire();
  }

  private async sleepUntil(time: Date, standing: Standing): Promise<void> {
    const { signal } = this.options;
    for (;;) {
      const left = time.getTime() - Date.now();
      if (left <= 0 || signal.aborted || this.live !== standing) {
        return;
      }
      await pause(Math.min(left, MAX_SLEEP_MS), signal);
    }
  }

  private async renew(standing: Standing): Promise<void> {
    const { signal, log, store } = this.options;
    throwIfAborted(signal);
    if (this.live !== standing) {
      return;
    }
    const identity = await this.requestRenewal(standing.identity, this);
    await store.save(identity);
    if (this.live === standing) {
      this.standing = this.connect(identity);
      await this.standing;
      standing.connection.retire();
    }
    log.info('certificate renewed');
  }

  /** Concurrent callers share one registration. */
  private async stand(): Promise<Standing> {
    throwIfAborted(this.options.signal);
    this.standing ??= this.establish();
    const current = this.standing;
    try {
      const standing = await current;
      if (this.sound?.standing === standing && performance.now() < this.sound.until) {
        return standing;
      }
      const problem = identityProblem(standing.identity, await this.trusted(standing.identity), new Date());
      if (problem !== undefined) {
        this.drop(standing.identity, problem);
        return await this.stand();
      }
      this.sound = { standing, until: performance.now() + VERIFIED_MS };
      return standing;
    } catch (error) {
      if (this.standing === current) {
        this.standing = undefined;
      }
      throw error;
    }
  }

  private async establish(): Promise<Standing> {
    const { store, log } = this.options;
    const stored = this.refused === undefined ? await store.load() : undefined;
    if (stored === undefined) {
      return this.connect(await this.obtainIdentity(this.refused));
    }
    const problem = identityProblem(stored, await this.trusted(stored), new Date());
    if (problem === undefined) {
      return this.connect(stored);
    }
    log.info('the stored identity is invalid, getting a new one', { reason: problem });
    return this.connect(await this.obtainIdentity(stored));
  }

  private async obtainIdentity(former: AgentIdentity | undefined): Promise<AgentIdentity> {
    const { signal, log, store } = this.options;
    for (;;) {
      await pause(this.mustWaitMs, signal);
      throwIfAborted(signal);
      try {
        const renewed = former && (await this.renewLapsed(former));
        const identity = renewed ?? (await this.registerOnce());
        await store.save(identity);
        this.registration.reset();
        this.isUnreachable = false;
        // Delay the next registration, unless a call succeeds first.
        this.mustWaitMs = this.refusal.nextMs();
        log.info(renewed === undefined ? 'registered' : 'certificate renewed', {
          agentId: identity.agentId,
          providerId: identity.providerId,
        });
        return identity;
      } catch (error) {
        throwIfAborted(signal);
        this.mustWaitMs = this.planRegistration(error);
      }
    }
  }

  /** Needs no join token, which has usually expired. Returns undefined if the server refuses, as for a revoked agent. */
  private async renewLapsed(former: AgentIdentity): Promise<AgentIdentity | undefined> {
    const trusted = await this.trusted(former);
    if (identityProblem(former, trusted) !== undefined) {
      return undefined;
    }
    const connection = new ProviderConnection(this.options.endpoint, trusted, former);
    try {
      return await this.requestRenewal(former, connection);
    } catch (error) {
      if (statusOf(error) === status.UNAUTHENTICATED) {
        return undefined;
      }
      throw error;
    } finally {
      connection.retire();
    }
  }

  private async requestRenewal(
    former: AgentIdentity,
    via: Pick<ProviderConnection, 'call'>,
  ): Promise<AgentIdentity> {
    const { keyPem, certificateRequestPem } = await createCertificateRequest(this.options.agentName);
    const { renewCertificate } = ProviderServiceService;
    const { certificatePem, caPem } = await via.call(
      renewCertificate,
      { certificateRequestPem },
      this.limits(),
    );
    return { ...former, keyPem, certificatePem, caPem };
  }

  private async registerOnce(): Promise<AgentIdentity> {
    const { endpoint, caFile, joinToken, agentName, softwareVersion } = this.options;
    const { keyPem, certificateRequestPem } = await createCertificateRequest(agentName);
    const connection = new ProviderConnection(endpoint, await readFile(caFile, 'utf8'));
    try {
      const request = {
        joinToken,
        certificateRequestPem,
        agentName,
        softwareVersion,
        contractVersions: CONTRACT_VERSIONS,
      };
      const answer = await connection.call(ProviderServiceService.register, request, this.limits());
      const { certificatePem, caPem, agentId, providerId } = answer;
      return { keyPem, certificatePem, caPem, agentId, providerId };
    } finally {
      connection.retire();
    }
  }

  private planRegistration(error: unknown): number {
    const { log } = this.options;
    switch (statusOf(error)) {
      case status.UNAUTHENTICATED:
      case status.PERMISSION_DENIED:
      case status.INVALID_ARGUMENT:
      case status.FAILED_PRECONDITION:
      case status.NOT_FOUND:
      case status.UNIMPLEMENTED:
        log.error('the server rejected the registration', { reason: messageOf(error) });
        return this.refusal.nextMs();
      case undefined: // a local error: the CA file or the state directory
        log.error('cannot register', { reason: messageOf(error) });
        return this.refusal.nextMs();
      default:
        this.missed(error);
        return this.registration.nextMs();
    }
  }

  private async connect(identity: AgentIdentity): Promise<Standing> {
    const caPem = await this.trusted(identity);
    this.live = { identity, connection: new ProviderConnection(this.options.endpoint, caPem, identity) };
    return this.live;
  }

  private async trusted({ caPem }: AgentIdentity): Promise<string> {
    return `${await readFile(this.options.caFile, 'utf8')}\n${caPem}`;
  }

  private versionMismatch(path: string): Error {
    const server =
      this.serverVersion === undefined ? 'has named no version' : `is version ${this.serverVersion}`;
    const message = `this agent is built on Quorate ${RELEASE}, but the server ${server} and lacks ${path}; upgrade the servers first, or run an agent of their version`;
    return Object.assign(new Error(message), { code: status.UNIMPLEMENTED });
  }

  private handleError(error: unknown, identity: AgentIdentity): void {
    switch (statusOf(error)) {
      case status.UNAUTHENTICATED:
        this.drop(identity, messageOf(error));
        break;
      case status.UNAVAILABLE:
        this.missed(error);
        break;
      case undefined:
      case status.DEADLINE_EXCEEDED:
      case status.CANCELLED:
        break;
      default:
        this.heard();
    }
  }

  private drop(identity: AgentIdentity, reason: string): void {
    const dropped = this.live;
    if (dropped?.identity.certificatePem !== identity.certificatePem) {
      return; // a late rejection of an older certificate
    }
    this.refused = identity;
    this.options.log.warn('the certificate is no longer accepted, getting a new one', { reason });
    this.standing = undefined;
    this.live = undefined;
    dropped.connection.retire();
  }

  private heard(): void {
    this.refusal.reset();
    this.mustWaitMs = 0;
    if (this.isUnreachable) {
      this.isUnreachable = false;
      this.options.log.info('reconnected to the server');
    }
  }

  /** Logs an unreachable server once per outage. */
  private missed(error: unknown): void {
    if (!this.isUnreachable) {
      this.isUnreachable = true;
      this.options.log.warn('the server is unreachable, retrying', { reason: messageOf(error) });
    }
  }

  private limits(): CallLimits {
    return { timeoutMs: CALL_MS, signal: this.options.signal };
  }
}
