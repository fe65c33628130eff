import { generateSecretsBundle } from '../../pki/generate-secrets-bundle';
import { ClientIdentities } from './client-identities';
import { closeConnections, withConnection } from './shared-connections';
import type { ClientIdentity, TalosConnection } from './talos-connection';
import { connectivityState } from '@grpc/grpc-js';

const ENDPOINT = '127.0.0.1:1';

async function newIdentity() {
  const secrets = await generateSecretsBundle('1.13.9', { take: async () => '' }, new Date());
  return new ClientIdentities(() => new Date()).talosAdmin(secrets);
}
const connectionOf = (identity: ClientIdentity) =>
  withConnection(ENDPOINT, identity, async (connection) => connection);
const isClosed = ({ machine }: TalosConnection) =>
  machine.getChannel().getConnectivityState(false) === connectivityState.SHUTDOWN;

afterEach(() => {
  closeConnections();
  jest.useRealTimers();
});

test('a connection is reused, but never for another cluster', async () => {
  const identity = await newIdentity();
  const first = await connectionOf(identity);
  expect(await connectionOf(identity)).toBe(first);
  expect(await connectionOf(await newIdentity())).not.toBe(first);
});

test('a discarded connection stays open until its other users finish', async () => {
  const identity = await newIdentity();
  const used = await withConnection(ENDPOINT, identity, async (connection) => {
    await withConnection(ENDPOINT, identity, async (_, discard) => discard());
    expect(isClosed(connection)).toBe(false);
    expect(await connectionOf(identity)).not.toBe(connection);
    return connection;
  });
  expect(isClosed(used)).toBe(true);
});

test('a connection that is used every minute stays open, and an unused one closes', async () => {
  const identity = await newIdentity();
  jest.useFakeTimers();
  const first = await connectionOf(identity);
  for (let minute = 0; minute < 5; minute += 1) {
    jest.advanceTimersByTime(60_000);
    expect(await connectionOf(identity)).toBe(first);
  }
  jest.advanceTimersByTime(180_000);
  expect(isClosed(first)).toBe(true);
});
