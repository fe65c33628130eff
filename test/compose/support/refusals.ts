/** Measures for how long new connections do not reach a control plane through the gateway. */
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { until } from '../../e2e/support/installation';
import { SETTLE_MS } from './checkout';
import { HOST } from './shell';

const PERIOD_MS = 200;
/** Kubernetes clients give up on a handshake after this time. */
const HANDSHAKE_MS = 10_000;

/** The gateway has no certificate, so only an API server can complete the handshake. */
const shakeHands = (options: ConnectionOptions): Promise<TLSSocket | undefined> =>
  new Promise((resolve) => {
    const socket = connect({ ...options, timeout: HANDSHAKE_MS }, () => resolve(socket.setTimeout(0)));
    socket.on('error', () => resolve(undefined)).on('timeout', () => socket.destroy(new Error('timeout')));
  });

/** The seconds in which an attempt, made five times a second, failed. One connection stays open, as a watch does. */
export async function secondsRefused(servername: string, action: () => Promise<unknown>): Promise<number> {
  const options = { host: HOST, port: 8443, servername, rejectUnauthorized: false };
  const reach = (): Promise<TLSSocket> =>
    until('the API server answers', SETTLE_MS, () => shakeHands(options));
  const watch = await reach();
  const attempts: Promise<boolean>[] = [];
  const timer = setInterval(
    () => attempts.push(shakeHands(options).then((socket) => socket?.destroy() !== undefined)),
    PERIOD_MS,
  );
  try {
    await action();
    (await reach()).destroy();
    await pause(PERIOD_MS);
  } finally {
    clearInterval(timer);
    watch.destroy();
  }
  return ((await Promise.all(attempts)).filter((isServed) => !isServed).length * PERIOD_MS) / 1000;
}
