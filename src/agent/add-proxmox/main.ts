/** Run by tools/add-proxmox.sh. It talks to the operator on the standard error, and prints lines for `.env`. */
import { lookup } from 'node:dns/promises';
import { createInterface } from 'node:readline';
import { readImageFactory } from '../read-main-options';
import { Reader } from '../sdk/agent-settings';
import { reportStartFailure } from '../sdk/run-agent';
import { addProxmox } from './add-proxmox';

/** Without quotes, Compose would cut a value at ` #` and expand its `$`. */
const quoted = (value: string): string =>
  /[\s$'"]/.test(value) ? `'${value.replaceAll("'", "\\'")}'` : value;

/** It runs with the server's settings. The server checks its other addresses when the agent reports the range. */
async function findOwnAddresses(): Promise<string[]> {
  const urls = [process.env['LINK_URL'] ?? '', process.env['PUBLIC_URL'] ?? ''].filter((url) =>
    URL.canParse(url),
  );
  const found = await Promise.all(
    urls.map((url) => lookup(new URL(url).hostname, { all: true, family: 4 }).catch(() => [])),
  );
  return found.flat().map(({ address }) => address);
}

async function main(): Promise<void> {
  const { STORED_SETTINGS = '', PROXMOX_TOKEN = '' } = process.env;
  const stored = [...STORED_SETTINGS.matchAll(/^(PROXMOX_\w+)=(.*)$/gm)].map(
    ([, name = '', value = '']): [string, string] => [name, value],
  );
  const input = createInterface({ input: process.stdin });
  const answers: AsyncIterator<string, undefined> = input[Symbol.asyncIterator]();
  try {
    const settings = await addProxmox(
      process.argv.slice(2),
      { ...Object.fromEntries(stored), ...(PROXMOX_TOKEN !== '' && { PROXMOX_TOKEN }) },
      readImageFactory(new Reader(process.env)),
      {
        say: (text) => void process.stderr.write(`${text}\n`),
        ask: async (question) => {
          process.stderr.write(question);
          return (await answers.next()).value?.trim() ?? '';
        },
      },
      await findOwnAddresses(),
    );
    Object.entries(settings).forEach(([name, value]) => process.stdout.write(`${name}=${quoted(value)}\n`));
  } finally {
    input.close();
    process.stdin.destroy();
  }
}

main().catch(reportStartFailure);
