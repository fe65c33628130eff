import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  ProxmoxConnections,
  type HttpReply,
  type HttpRequest,
} from '../../../src/agent/providers/proxmox/proxmox-connection';
import type { ProxmoxAccess } from '../../../src/agent/providers/proxmox/proxmox-options';
import type { FakeProxmox } from './fake-proxmox';

/** Hands each request to the fake without a socket, because HTTPS costs several times as much as the rest of a call. */
export class InProcessConnections extends ProxmoxConnections {
  constructor(
    private readonly fake: FakeProxmox,
    access: ProxmoxAccess,
  ) {
    super(access);
  }

  override async exchange(request: HttpRequest): Promise<HttpReply> {
    // Tasks and other callers go on between two calls, as they do on a network.
    await nextTurn();
    const reply = await this.fake.respond(request);
    if (reply === undefined) {
      throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
    }
    return reply;
  }
}
