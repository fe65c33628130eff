import { EventEmitter } from 'node:events';
import type { Http2Session } from 'node:http2';
import { OpenConnections } from './open-connections';

class Connection extends EventEmitter {
  readonly cut = new Promise<void>((resolve) => this.once('close', resolve));
  destroy(): void {
    this.emit('close');
  }
}
const connection = (): Connection & Http2Session => new Connection() as Connection & Http2Session;

describe(OpenConnections.name, () => {
  it('closes an unauthenticated connection at the timeout, and keeps authenticated ones', async () => {
    const connections = new OpenConnections({ perTenant: 10, unauthenticatedMs: 20 });
    const caller = connection();
    const anonymous = connection();
    const isCut = jest.fn();
    caller.on('close', isCut);
    connections.greet(caller);
    connections.greet(anonymous);
    connections.enter(caller, 'acme');
    await anonymous.cut;
    expect(isCut).not.toHaveBeenCalled();
  });

  it('the connection limit applies per tenant', () => {
    const connections = new OpenConnections({ perTenant: 1 });
    const first = connection();
    const second = connection();
    const other = connection();
    [first, second, other].forEach((one) => connections.greet(one));
    connections.enter(first, 'acme');
    connections.enter(first, 'acme');
    expect(() => connections.enter(second, 'acme')).toThrow('limit of 1 open connections');
    connections.enter(other, 'globex');
    first.destroy();
    connections.enter(second, 'acme');
    [second, other].forEach((one) => one.destroy());
  });
});
