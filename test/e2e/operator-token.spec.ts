import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { Installation, READY_MS } from './support/installation';

const ADMIN = path.resolve(__dirname, '../../bin/quorate-admin.mjs');

let installation: Installation;
beforeAll(async () => {
  installation = await Installation.start();
}, READY_MS);
afterAll(() => installation.remove(), READY_MS);

test(
  'revoked tokens stay revoked after npm start, and quorate-admin recovers access',
  async () => {
    const { operatorToken, token } = installation.quickstart;
    await installation.sql('UPDATE api_tokens SET revoked_at = now()');
    await installation.stop();
    await installation.boot();
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [ADMIN, 'token', 'recover', '--reason', 'lost'],
      { env: { ...process.env, QUORATE_DATA_DIR: installation.dir } },
    );
    const answers = await Promise.all(
      [operatorToken, token, stdout.trim()].map((secret) => installation.api('/tenants', {}, secret)),
    );
    expect(answers.map(({ status }) => status)).toEqual([401, 401, 200]);
  },
  2 * READY_MS,
);
