import type { AddressInfo } from 'node:net';
import { FakeTerminal } from '../fakes/terminal';
import type { TestApi } from './api';

/** Runs a `quorate` command in this process, as an admin of `acme`. Throws if it fails. */
export async function followRecipe(api: TestApi, command: string): Promise<void> {
  const server = api.app.getHttpServer();
  if (!server.listening) {
    await api.app.listen(0, '127.0.0.1');
  }
  const terminal = new FakeTerminal();
  terminal.env['QUORATE_ENDPOINT'] = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  terminal.env['QUORATE_TOKEN'] = await api.token('acme', 'admin');
  const exitCode = await terminal.run(...command.split(' ').slice(1));
  terminal.remove();
  if (exitCode !== 0) {
    throw new Error(`${command} ended with ${exitCode}: ${terminal.stderr}`);
  }
}
