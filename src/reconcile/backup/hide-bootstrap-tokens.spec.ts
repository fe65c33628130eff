import fc from 'fast-check';
import { chunkSizes, FUZZ, outcomeOf, streamOf } from '../../../test/support/fuzz';
import { hideBootstrapTokens } from './hide-bootstrap-tokens';

const entry = (key: string): string => `\n${String.fromCharCode(key.length)}${key}\u0010value`;
const token = (root: string, id: string): string =>
  entry(`/${root}/secrets/kube-system/bootstrap-token-${id}`);
const OTHERS = [
  token('registry', 'newest'),
  entry('/registry/secrets/default/bootstrap-token-abcdef'),
  'a value that names /registry/secrets/kube-system/bootstrap-token-abcdef',
];
const database = (root: string): string =>
  [token(root, 'abcdef'), ...OTHERS, token(root, 'abcdef'), token(root, '012345').slice(0, -6)].join('');

test('in any chunks, every revision of the other tokens moves, and no other byte changes', () =>
  fc.assert(
    fc.asyncProperty(chunkSizes, async (sizes) => {
      const input = Buffer.from(database('registry'));
      const chunks = (async function* () {
        for await (const chunk of streamOf(input, sizes)) {
          yield Buffer.from(chunk);
        }
      })();
      const { items } = await outcomeOf(hideBootstrapTokens(chunks, 'newest'), input.length + 2);
      expect(Buffer.concat(items).toString()).toBe(database('replaced'));
    }),
    FUZZ,
  ));
