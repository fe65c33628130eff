/** The quick test of a cluster's export. cluster-export.spec.ts restores one on new machines. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { bundle, credentialsIn, home, sh, startShop } from './support/export-fixture';

startShop();

test('an export has owner-only files, warns of its tokens, and holds no key or token of the platform', async () => {
  expect(await sh('quorate cluster export shop --dir out 2>&1')).toMatch(/bootstrap token.*addresses/);
  const files = readdirSync(home('out'), { recursive: true, encoding: 'utf8' })
    .map((file) => home(`out/${file}`))
    .filter((file) => statSync(file).isFile());
  expect(new Set(files.map((file) => statSync(file).mode & 0o777))).toEqual(new Set([0o600]));
  const content = Buffer.concat(files.map((file) => readFileSync(file)));
  expect(content.includes('/registry/secrets/default/db')).toBe(true);
  expect(credentialsIn(content)).toEqual([]);
  expect(credentialsIn(Buffer.from(JSON.stringify(bundle)))).toHaveLength(7);
  // Any other key would show as PEM, and the audit token as a URL's password.
  expect(content.toString('latin1').match(/PRIVATE KEY|:\/\/cluster:/g)).toBeNull();
  expect(await sh('quorate template diff -f out/template/cluster.yaml 2>&1')).toContain('already matches');
});
