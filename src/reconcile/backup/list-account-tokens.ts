import { findUsedPages } from './bbolt-pages';
import { BoltFormatError } from './bbolt-format';
import { isAccountToken } from './hide-tokens';
import { visitSecrets, type SecretRevision } from './secret-revisions';

/** Bounds the memory that a forged snapshot can take. */
const MAX_REVISIONS = 100_000;

type Found = Pick<SecretRevision, 'name' | 'number' | 'offset'> & { readonly isToken: boolean };

/** The service-account token Secrets that existed when a snapshot was taken, as `namespace/name`. */
export async function listAccountTokens(
  snapshot: AsyncIterable<Uint8Array>,
  secretsKey: string,
): Promise<string[]> {
  const found: Found[] = [];
  const visit = (revision: SecretRevision): void => {
    const { name, number, offset, value } = revision;
    // A Secret's type cannot change, so only a deletion ends a token.
    const isToken = isAccountToken(revision, secretsKey);
    if ((isToken || value === undefined) && found.push({ name, number, offset, isToken }) > MAX_REVISIONS) {
      throw new BoltFormatError('too many revisions of Secrets');
    }
  };
  const isUsed = await findUsedPages(visitSecrets(snapshot, visit));
  const inOrder = found.filter(({ offset }) => isUsed(offset)).sort((a, b) => Number(a.number - b.number));
  const latest = new Map(inOrder.map(({ name, isToken }) => [name, isToken]));
  return [...latest].flatMap(([name, isToken]) => (isToken ? [name] : [])).sort();
}
