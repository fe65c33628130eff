import { Injectable } from '@nestjs/common';
import type { ServerResponse } from 'node:http';
import { requireSameToken } from '../../domain/access/change-role';
import type { Opener } from '../../domain/access/principal';
import { Authenticator } from './authenticator';
import type { Credential } from './credential';
import { CONFIRM_MS, isRefusal } from './lost-access';

/** A response emits this event when its caller has lost access, so that its handler can say why it ends. */
export const ACCESS_ENDED = 'access-ended';

/** The time between that event and closing the connection. */
const LAST_WORDS_MS = 1_000;

/** A link is used up when its response begins, so its creator stands in for a credential. */
export type Caller = { readonly tokenId: string; readonly credential: Credential | undefined } | Opener;

/** Ends the streamed responses, such as watches and downloads, of callers who have lost access. */
@Injectable()
export class OpenResponses {
  private readonly open = new Map<ServerResponse, Caller>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly authenticator: Authenticator) {}

  track(response: ServerResponse, caller: Caller): void {
    if (!response.destroyed) {
      this.open.set(response, caller);
      response.once('close', () => this.open.delete(response));
      this.timer ??= setInterval(() => this.confirmAll(), CONFIRM_MS).unref();
    }
  }

  /** Throws once the caller has lost access, or is no longer the token that was admitted. */
  async confirm(caller: Caller): Promise<void> {
    const { authenticator } = this;
    const current =
      'credential' in caller
        ? authenticator.authenticate(caller.credential)
        : authenticator.confirm(caller.tokenId, caller);
    requireSameToken(caller.tokenId, await current);
  }

  /** All lookups start in one turn of the event loop, so the authenticator merges them into few queries. */
  private confirmAll(): void {
    if (this.open.size === 0) {
      clearInterval(this.timer);
      this.timer = undefined;
    }
    const checks = new Map<string, Promise<void>>();
    for (const [response, caller] of this.open) {
      if (response.headersSent) {
        const key = JSON.stringify(caller);
        const check = checks.get(key) ?? this.confirm(caller);
        checks.set(key, check);
        check.catch((error: unknown) => isRefusal(error) && end(response));
      }
    }
  }
}

function end(response: ServerResponse): void {
  response.emit(ACCESS_ENDED);
  // A finished response's connection may already serve another request.
  setTimeout(() => response.writableFinished || response.destroy(), LAST_WORDS_MS).unref();
}
