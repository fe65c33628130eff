/** A user's computer in the LAN, with the CLI that it downloaded from the installation. */
import { writeFileSync } from 'node:fs';
import { until } from '../../e2e/support/installation';
import { SETTLE_MS } from './checkout';
import { commandsOf, Shell } from './shell';

export class Workstation extends Shell {
  constructor() {
    super('workstation', 'lan');
  }

  /** Follows the manual. Returns the fingerprint of the downloaded root, as openssl prints it. */
  async logIn(fingerprint: string, token: string): Promise<string> {
    const [download = '', login = ''] = commandsOf('docs/how-to/https.md', 'Trust it');
    writeFileSync(`${this.dir}/token.txt`, `${token}\n`);
    const printed = await until('the root is served', SETTLE_MS, () => this.run(download));
    await until('the login works', SETTLE_MS, () => this.run(login.replace('FINGERPRINT', fingerprint)));
    return printed;
  }

  quorate(args: string): Promise<string> {
    return this.run(`./quorate ${args}`);
  }
}

/** Reads it from the output of tools/init.sh. */
export const fingerprintIn = (output: string): string => /--ca-fingerprint (\w+)/.exec(output)?.[1] ?? '';
