import { EventEmitter } from 'node:events';
import type { Http2Session } from 'node:http2';
import { DomainError } from '../../domain/shared/errors';
import { OpenConnections } from './open-connections';

class Connection extends EventEmitter {
  readonly cut = new Promise<void>((resolve) => this.once('close', resolve));
  destroy(): void {
    this.emit('close');
  }
  close(): void {
    this.destroy();
  }
}
const connection = (): Connection & Http2Session => new Connection() as Connection & Http2Session;
const hasAccess = (): Promise<void> => Promise.resolve();

describe(OpenConnections.name, () => {
  it('closes an unauthenticated connection at the timeout, and keeps authenticated ones', async () => {
    const connections = new OpenConnections({ perTenant: 10, unauthenticatedMs: 20 });
    const caller = connection();
    const anonymous = connection();
    const isCut = jest.fn();
    caller.on('close', isCut);
    connections.greet(caller);
    connections.greet(anonymous);
    connections.enter(caller, 'acme', hasAccess);
    await anonymous.cut;
    expect(isCut).not.toHaveBeenCalled();
  });

  it('the connection limit applies per tenant', () => {
    const connections = new OpenConnections({ perTenant: 1 });
    const first = connection();
    const second = connection();
    const other = connection();
    [first, second, other].forEach((one) => connections.greet(one));
    connections.enter(first, 'acme', hasAccess);
    connections.enter(first, 'acme', hasAccess);
    expect(() => connections.enter(second, 'acme', hasAccess)).toThrow('limit of 1 open connections');
    connections.enter(other, 'globex', hasAccess);
    first.destroy();
    connections.enter(second, 'acme', hasAccess);
    [second, other].forEach((one) => one.destroy());
  });

  it("a revoked caller's idle connection is closed, and frees its slot", async () => {
    const connections = new OpenConnections({ perTenant: 2 });
    const revoked = connection();
    const valid = connection();
    const next = connection();
    const surplus = connection();
    [revoked, valid, next, surplus].forEach((one) => connections.greet(one));
    connections.enter(valid, 'acme', hasAccess);
    connections.enter(revoked, 'acme', () =>
      Promise.reject(new DomainError('unauthenticated', 'TOKEN_INVALID', '')),
    );
    connections.confirmAll();
    await revoked.cut;
    connections.enter(next, 'acme', hasAccess);
    expect(() => connections.enter(surplus, 'acme', hasAccess)).toThrow('limit of 2 open connections');
    [valid, next, surplus].forEach((one) => one.destroy());
  });
});
