import { parseConfigDocuments, valueAt } from '../config-document';
import { fixtureInput, fixtureSecrets } from '../../../../test/support/machine-config-fixtures';
import { renderMachineConfig } from '../render/render-machine-config';
import { validateMachineConfig } from '../validate/validate-machine-config';
import {
  discoveryIdentities,
  keepRetiring,
  needsSigningKey,
  ROTATION_PHASES,
  trustedBundle,
  rotateCas,
} from './rotate-cas';
import type { Authorities, FreshSecrets, RotationScope, SecretsBundle } from './secrets-bundle';

const fresh: Authorities = { os: { crt: 'new os', key: 'K' }, k8s: { crt: 'new k8s', key: 'K' } };
const other: Authorities = { os: { crt: 'other', key: 'K' }, k8s: { crt: 'other', key: 'K' } };

const freshWith = (authorities: Authorities, name = 'new'): FreshSecrets => ({
  authorities: {
    ...authorities,
    k8sAggregator: { crt: `${name} aggregator`, key: `${name} aggregator key` },
  },
  crossCertificate: `${name} cross`,
  bootstrapToken: `${name} bootstrap`,
  trustdToken: `${name} trustd`,
  cluster: { id: `${name} id`, secret: `${name} secret` },
});

/** The original secrets, and the secrets after each phase of one CA rotation. */
const turns: SecretsBundle[] = [fixtureSecrets];
for (let turn = 0; turn < ROTATION_PHASES; turn += 1) {
  turns.push(rotateCas(turns.at(-1) ?? fixtureSecrets, freshWith(turn === 0 ? fresh : other)));
}

const { os: old } = fixtureSecrets.certs;

it.each([
  ['before a rotation, only the old CA issues and is trusted', 0, old.crt, old.crt],
  ['in phase 1, the old CA issues and both are trusted', 1, old.crt, `${old.crt}new os`],
  ['in phase 2, the new CA issues and both are trusted', 2, 'new os', `new os${old.crt}`],
  ['in phase 3, only the new CA issues and is trusted', 3, 'new os', 'new os'],
])('%s', (_what, turn, issuer, trusted) => {
  const bundle = turns[turn] ?? fixtureSecrets;
  expect(bundle.certs.os.crt).toBe(issuer);
  expect(trustedBundle(bundle, 'os')).toBe(trusted);
});

it('drops the private keys of the old CAs, and changes no other secret if an earlier release began the rotation', () => {
  const last = turns[ROTATION_PHASES];
  expect(JSON.stringify(turns[2])).not.toContain(JSON.stringify(old.key));
  expect(last).toEqual({
    ...fixtureSecrets,
    revision: ROTATION_PHASES,
    certs: { ...fixtureSecrets.certs, ...fresh },
  });
});

it("machines in adjacent rotation phases trust each other's certificates", () => {
  for (const [index, one] of turns.slice(1).entries()) {
    const before = turns[index] ?? fixtureSecrets;
    for (const name of ['os', 'k8s'] as const) {
      expect(trustedBundle(before, name)).toContain(one.certs[name].crt);
      expect(trustedBundle(one, name)).toContain(before.certs[name].crt);
    }
  }
});

it.each(['control-plane', 'worker'] as const)('a %s has accepted CAs only during a rotation', (role) => {
  const accepted = turns.map((secrets) => {
    const [main] = parseConfigDocuments(renderMachineConfig(fixtureInput({ role, secrets })));
    return ['machine', 'cluster'].map((section) => valueAt(main ?? {}, `${section}.acceptedCAs`));
  });
  const crt = (pem: string) => [{ crt: btoa(pem) }];
  expect(accepted).toEqual([
    [undefined, undefined],
    [crt('new os'), crt('new k8s')],
    // A worker renews its kubelet's certificate only when it drops the old Kubernetes CA.
    [crt(old.crt), role === 'worker' ? undefined : crt(fixtureSecrets.certs.k8s.crt)],
    [undefined, undefined],
  ]);
});

describe('the tokens', () => {
  const ALL = { trustdToken: true, discoveryIdentity: true };
  const advance = (from: SecretsBundle, scope: RotationScope, names: readonly string[]): SecretsBundle =>
    names.reduce((bundle, name) => rotateCas(bundle, freshWith(fresh, name), scope), from);

  it('change in the first phase, and no old one is left after it', () => {
    const second = advance(fixtureSecrets, ALL, ['a', 'b']);
    expect(second).toMatchObject({ bootstrapToken: 'a bootstrap', trustdToken: 'a trustd' });
    expect(discoveryIdentities(second)).toEqual([{ id: 'a id', secret: 'a secret' }]);
    expect(keepRetiring(second, ['trustdToken', 'cluster'])).toEqual(second);
  });

  it('keep their old values in the first phase for a machine that needs them', () => {
    const first = advance(fixtureSecrets, ALL, ['a']);
    const { trustdToken, cluster } = fixtureSecrets;
    expect(keepRetiring(first, ['trustdToken'])).toMatchObject({ trustdToken, cluster: { id: 'a id' } });
    expect(keepRetiring(first, ['cluster'])).toMatchObject({ trustdToken: 'a trustd', cluster });
    expect(discoveryIdentities(first).map(({ id }) => id)).toEqual(['a id', cluster.id]);
  });

  it('of trustd and discovery stay unless they are in the scope', () => {
    const { trustdToken, cluster } = fixtureSecrets;
    const first = advance(fixtureSecrets, { trustdToken: false, discoveryIdentity: false }, ['a']);
    expect(first).toMatchObject({ bootstrapToken: 'a bootstrap', trustdToken, cluster });
  });
});

it('keeps the cross-certificates of the last five rotations', () => {
  const scope = { trustdToken: false, discoveryIdentity: false };
  const last = 'a a a b b b c c c d d d e e e f f f'
    .split(' ')
    .reduce((one, name) => rotateCas(one, freshWith(fresh, name), scope), fixtureSecrets);
  expect(last.crossCertificates).toEqual(['f cross', 'e cross', 'd cross', 'c cross', 'b cross']);
});

describe('the aggregator CA and the signing key', () => {
  const { k8sAggregator: oldCa, k8sServiceAccountKey: oldKey } = fixtureSecrets.certs;
  const signing = { key: 'new key', verifyingKeys: { old: 'old public', new: 'new public' } };

  /** The secrets after each phase. */
  function phasesOf(keys: Pick<RotationScope, 'aggregatorCa' | 'signingKey'>): SecretsBundle[] {
    const scope = { trustdToken: true, discoveryIdentity: false, ...keys };
    let bundle = fixtureSecrets;
    return ['new', 'later', 'last'].map((name) => {
      const given = { ...freshWith(fresh, name), ...(needsSigningKey(bundle, scope) && { signing }) };
      return (bundle = rotateCas(bundle, given, scope));
    });
  }

  function render(secrets: SecretsBundle) {
    const text = renderMachineConfig(
      fixtureInput({ talosVersion: '1.14.7', secrets, acceptsBothKeys: true }),
    );
    const [main = {}, ...documents] = parseConfigDocuments(text);
    expect(validateMachineConfig(text, '1.14.7')).toEqual([]);
    return {
      fields: ['aggregatorCA.key', 'serviceAccount.key'].map((path) => valueAt(main, `cluster.${path}`)),
      documents: documents.filter(({ kind }) => kind !== 'HostnameConfig'),
    };
  }

  const aggregator = (cert: string, key: string, accepted: string) => ({
    apiVersion: 'v1alpha1',
    kind: 'KubeAggregatorCAConfig',
    issuingCA: { cert, key },
    acceptedCAs: [accepted],
  });
  const serviceAccount = (privateKey: string, accepted: string) => ({
    apiVersion: 'v1alpha1',
    kind: 'KubeServiceAccountConfig',
    issuer: { privateKey, issuerURL: fixtureInput().endpoint },
    accepted: { publicKeys: [accepted] },
  });

  it('are accepted before they sign, and the old ones until the last phase', () => {
    expect(phasesOf({ aggregatorCa: true, signingKey: true }).map(render)).toEqual([
      {
        fields: [undefined, undefined],
        documents: [aggregator(oldCa.crt, oldCa.key, 'new aggregator'), serviceAccount(oldKey, 'new public')],
      },
      {
        fields: [undefined, undefined],
        documents: [
          aggregator('new aggregator', 'new aggregator key', oldCa.crt),
          serviceAccount('new key', 'old public'),
        ],
      },
      { fields: [btoa('new aggregator key'), btoa('new key')], documents: [] },
    ]);
  });

  it('leave nothing of the old ones in the secrets, and no private key after the switch', () => {
    const [, second, last] = phasesOf({ aggregatorCa: true, signingKey: true }).map((one) =>
      JSON.stringify(one),
    );
    expect(second).not.toMatch(/aggregatorKey|serviceAccountKey\\n/);
    expect(last).not.toMatch(/aggregatorKey|aggregatorCrt|serviceAccountKey\\n|old public/);
  });

  it('keep the signing key in its field unless it is in the scope', () => {
    const configs = phasesOf({ aggregatorCa: true, signingKey: false }).map(render);
    expect(configs.map(({ fields: [, key], documents }) => [key, documents.length])).toEqual([
      [btoa(oldKey), 1],
      [btoa(oldKey), 1],
      [btoa(oldKey), 0],
    ]);
  });

  it.each([{}, { aggregatorCa: false, signingKey: false }])('stay with the scope %j', (keys) => {
    const unchanged = { fields: [btoa(oldCa.key), btoa(oldKey)], documents: [] };
    expect(phasesOf(keys).map(render)).toEqual([unchanged, unchanged, unchanged]);
  });
});
