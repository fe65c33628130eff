/** Tests the platform's Talos client certificates: how long one is cached, and when it is replaced. */
import { rotateCas } from '../../../domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import { generateFreshSecrets, generateSecretsBundle } from '../../pki/generate-secrets-bundle';
import { ClientIdentities } from './client-identities';

const HOUR = 3_600_000;
const START = Date.parse('2026-01-01T00:00:00Z');

let now: number;
let identities: ClientIdentities;
let secrets: SecretsBundle;
beforeAll(async () => {
  const serviceAccountKeys = { take: () => Promise.resolve('unused') };
  secrets = await generateSecretsBundle('1.13.9', serviceAccountKeys, new Date(START));
});
beforeEach(() => {
  now = START;
  identities = new ClientIdentities(() => new Date(now));
});

test('a client certificate is cached for half of its lifetime, then reissued', async () => {
  const first = await identities.talosAdmin(secrets);
  for (const hours of [0, 6, 11]) {
    now = START + hours * HOUR;
    expect(await identities.talosAdmin({ ...secrets })).toBe(first);
  }
  now = START + 13 * HOUR;
  expect((await identities.talosAdmin(secrets)).crt).not.toBe(first.crt);
});

test('a client certificate from the future is reissued after the clock is set back', async () => {
  const first = await identities.talosAdmin(secrets);
  now = START - 2 * HOUR;
  expect((await identities.talosAdmin(secrets)).crt).not.toBe(first.crt);
});

test('each CA rotation phase replaces it at once', async () => {
  const seen = new Set<string>();
  let bundle = secrets;
  for (let turn = 0; turn <= 3; turn += 1) {
    seen.add((await identities.kubernetesAdmin(bundle)).crt);
    bundle = rotateCas(bundle, await generateFreshSecrets(bundle, new Date(now)));
  }
  expect(seen.size).toBe(4);
});
