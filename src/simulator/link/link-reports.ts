import { connect } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { EventSinkServiceService } from '../../generated/proto/talos/link/events';
import type { Machine } from '../machine/machine-environment';
import { statusEvents } from '../machine/api/status-events';
import { call, dial, inTunnel, retry } from './link-calls';
import { endpointUrl, linkSetting } from './link-settings';

/** Sends reports until the machine goes down. */
export async function sendReports(machine: Machine): Promise<void> {
  const [events, kernelLog] = await Promise.all(
    [linkSetting(machine, 'events'), linkSetting(machine, 'kernelLog')].map(async (endpoint) =>
      endpoint ? inTunnel(machine, endpointUrl(endpoint)) : undefined,
    ),
  );
  await Promise.all([
    events && retry(machine, 'event sink', () => publishEvents(machine, events)),
    kernelLog && retry(machine, 'kernel log', () => sendKernelLog(machine, kernelLog)),
  ]);
}

async function publishEvents(machine: Machine, sink: URL): Promise<void> {
  const client = dial(sink);
  try {
    for await (const { data, id } of statusEvents(machine, true, machine.alive)) {
      if (data !== undefined) {
        await call(client, EventSinkServiceService.publish, { data, id });
        machine.log(`published event ${id}`);
      }
    }
  } finally {
    client.close();
  }
}

async function sendKernelLog(
  { alive, talosVersion, kernelLog }: Machine,
  { hostname, port }: URL,
): Promise<void> {
  const socket = connect({ host: hostname.replace(/[[\]]/g, ''), port: Number(port), timeout: 5_000 });
  socket.on('timeout', () => socket.destroy()).once('connect', () => socket.setTimeout(0));
  const entryOf = (msg: string): string =>
    `${JSON.stringify({ msg, 'talos-time': new Date(), 'talos-level': 'info', facility: 'kern', priority: 'info', seq: 0, clock: 0 })}\n`;
  // After a failed connection, its source would otherwise wait for the next line.
  const ended = new AbortController();
  socket.once('close', () => ended.abort());
  async function* entries(): AsyncGenerator<string> {
    yield entryOf(`Talos v${talosVersion} booted (simulated)`);
    for await (const line of kernelLog.follow(ended.signal)) {
      yield entryOf(line);
    }
  }
  await pipeline(entries, socket.resume(), { signal: alive });
}
