/** Every kind of config that Quorate renders: each layout, role, way of registering and set of patches. */
import { parseConfigDocuments, valueAt } from '../../src/domain/machine-config/config-document';
import { fixtureInput } from '../support/machine-config-fixtures';
import type { MachineConfigInput } from '../../src/domain/machine-config/machine-config-input';
import { renderMachineConfig } from '../../src/domain/machine-config/render/render-machine-config';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { managedPatches } from '../../src/domain/platform-config/managed-patches';
import {
  generateFreshSecrets,
  generateSecretsBundle,
} from '../../src/infrastructure/pki/generate-secrets-bundle';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';
import { rotateCas } from '../../src/domain/machine-config/secrets/rotate-cas';
import { konnectivityPatch, withVerifyingKeys } from '../../src/domain/konnectivity/server-patch';

/** The last release of each minor, and a Kubernetes that it runs. */
const RELEASES = [
  ['1.8.4', '1.31.4'],
  ['1.9.6', '1.32.4'],
  ['1.10.9', '1.33.6'],
  ['1.11.6', '1.34.1'],
  ['1.12.11', '1.35.4'],
  ['1.13.9', '1.36.3'],
  ['1.14.0', '1.37.0'],
] as const;
const ROLES = ['control-plane', 'worker'] as const;
/** Whether the kubelet of the machine registers a node. */
const REGISTRATIONS = ['registered', 'hidden'] as const;

export const minorOf = (version: string): number => Number(version.split('.')[1]);

/** `validate` throws for an invalid config. Releases after `newestMinor` are left out. */
export function describeRenderedConfigs(
  validate: (yaml: string, talosVersion: string) => void,
  newestMinor = Infinity,
): void {
  let secrets: SecretsBundle;
  /** The secrets in the first two phases of a rotation of every key. */
  let rotating: SecretsBundle[];
  beforeAll(async () => {
    const pool = new RsaKeyPool({ size: 0, modulusLength: 2048 });
    secrets = await generateSecretsBundle('1.13.9', pool, new Date());
    const fresh = await generateFreshSecrets(secrets, new Date(), await pool.take());
    const scope = { trustdToken: true, discoveryIdentity: false, aggregatorCa: true, signingKey: true };
    const first = rotateCas(secrets, fresh, scope);
    rotating = [first, rotateCas(first, fresh, scope)];
    pool.close();
  });
  const expectValid = (input: MachineConfigInput): void =>
    validate(renderMachineConfig(input), input.talosVersion);

  describe.each(RELEASES.filter(([version]) => minorOf(version) <= newestMinor))(
    'the configs of Talos %s',
    (talosVersion, kubernetesVersion) => {
      const input = (over: Partial<MachineConfigInput>): MachineConfigInput =>
        fixtureInput({ talosVersion, kubernetesVersion, secrets, ...over });

      it.each(ROLES.flatMap((role) => REGISTRATIONS.map((registration) => [role, registration] as const)))(
        'are valid for a %s that is %s',
        (role, registration) => {
          const skipNodeRegistration = registration === 'hidden';
          const one = input({ role, skipNodeRegistration });
          expectValid(one);
          const [main = {}] = parseConfigDocuments(renderMachineConfig(one));
          expect(valueAt(main, 'machine.kubelet.skipNodeRegistration')).toBe(
            skipNodeRegistration || undefined,
          );
        },
      );

      it.each(ROLES)('are valid for a managed %s', (role) => {
        const patches = managedPatches({ role, contractVersion: talosVersion });
        expectValid(input({ role, patches }));
      });

      it('are valid with konnectivity', () => {
        const patches = managedPatches({ role: 'control-plane', contractVersion: talosVersion });
        expectValid(input({ role: 'control-plane', patches: [...patches, konnectivityPatch({})] }));
      });

      if (minorOf(talosVersion) >= 14) {
        it.each([talosVersion, '1.11.6'])(
          'are valid while a rotation replaces every key, in the layout of %s',
          (contractVersion) => {
            for (const phase of rotating) {
              const patches = withVerifyingKeys(
                [
                  ...managedPatches({ role: 'control-plane', contractVersion }),
                  konnectivityPatch({ servesChain: true, reviewsBothKeys: true }),
                ],
                phase.verifyingKeys,
              );
              expectValid(input({ contractVersion, patches, secrets: phase, acceptsBothKeys: true }));
            }
          },
        );
      }

      it('are valid in every earlier layout, which a cluster keeps through its upgrades', () => {
        for (const [contractVersion] of RELEASES.filter(
          ([version]) => minorOf(version) < minorOf(talosVersion),
        )) {
          for (const role of ROLES) {
            const patches = managedPatches({ role, contractVersion });
            expectValid(input({ role, contractVersion, patches }));
          }
        }
      });
    },
  );
}
