/**
 * A backup holds the tokens of its time, which a rotation may have ended, or which open another cluster. Deleting them
 * after the restore would leave a moment in which they work or can be read, and a restored webhook could refuse the
 * deletion. So they never reach an API server.
 */
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { TOKEN_SECRET_PREFIX, tokenIdOf } from '../../domain/rotation/node-credentials';
import { TOKEN_SECRET_TYPE } from '../../domain/rotation/signing-key';
import { readSecretType, visitSecrets, type SecretRevision } from './secret-revisions';
import type { Rewrite } from './snapshot-editor';

const BOOTSTRAP_TOKEN = new RegExp(`^kube-system/${TOKEN_SECRET_PREFIX}(\\w{6})$`);

export const isAccountToken = (revision: SecretRevision, secretsKey: string): boolean =>
  readSecretType(revision, secretsKey) === TOKEN_SECRET_TYPE;

/** Hides, in all revisions, every bootstrap token but the cluster's own, and in a copy every service-account token. */
export function hideTokens(
  secrets: Pick<SecretsBundle, 'bootstrapToken' | 'secretboxEncryptionSecret'>,
  { isCopy }: { readonly isCopy: boolean },
): Rewrite {
  const ownId = tokenIdOf(secrets.bootstrapToken);
  return (database) =>
    visitSecrets(database, (revision) => {
      const bootstrapId = BOOTSTRAP_TOKEN.exec(revision.name)?.[1] ?? ownId;
      if (bootstrapId !== ownId || (isCopy && isAccountToken(revision, secrets.secretboxEncryptionSecret))) {
        revision.hide();
      }
    });
}
