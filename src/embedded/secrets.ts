import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { readJson, writePrivateJson } from './data-directory';
import type { RolePasswords } from './database/migrate';
import { StartError } from './messages';
import { isDeepStrictEqual } from 'node:util';

export interface Secrets {
  readonly installation: string;
  readonly secretsKey: string;
  readonly passwords: RolePasswords;
  readonly operatorToken: string;
  readonly demoToken: string;
  readonly simulatorToken: string;
  /** Join tokens by provider: `platform` hosts managed control planes, `workers` the offered classes, and `demo-lab` is the demo tenant's. */
  readonly joinTokens: Readonly<Record<string, string>>;
}

const random = (prefix = '') => `${prefix}${randomBytes(24).toString('base64url')}`;

const generate = (): Secrets => ({
  installation: randomBytes(8).toString('hex'),
  secretsKey: randomBytes(32).toString('base64'),
  passwords: { quorate_app: random(), quorate_system: random() },
  operatorToken: random('qt_'),
  demoToken: random('qt_'),
  simulatorToken: random(),
  joinTokens: { platform: random('qj_'), 'demo-lab': random('qj_'), workers: random('qj_') },
});

/** `quorate token rotate` stores a token's new secret in quickstart.json. */
function withRotatedTokens(secrets: Secrets, dir: string): Secrets {
  const stored = readJson(path.join(dir, 'quickstart.json')) as Readonly<Record<string, string>> | undefined;
  const { installation, token = secrets.demoToken, operatorToken = secrets.operatorToken } = stored ?? {};
  return installation === secrets.installation ? { ...secrets, demoToken: token, operatorToken } : secrets;
}

export function loadSecrets(dir: string): Secrets {
  const file = path.join(dir, 'secrets.json');
  const found = readJson(file) as Secrets | undefined;
  if (found?.secretsKey !== undefined) {
    // A data directory of an earlier release has fewer providers.
    const secrets = { ...found, joinTokens: { ...generate().joinTokens, ...found.joinTokens } };
    if (!isDeepStrictEqual(secrets, found)) {
      writePrivateJson(file, secrets);
    }
    return withRotatedTokens(secrets, dir);
  }
  // A new key could not decrypt the existing database.
  if (fs.existsSync(path.join(dir, 'pg', 'initdb.complete'))) {
    throw new StartError(
      `${file} is missing or corrupt; restore it, or delete ${dir} to start over without its data`,
    );
  }
  const secrets = generate();
  writePrivateJson(file, secrets);
  return secrets;
}
