import fc from 'fast-check';
import { buffer } from 'node:stream/consumers';
import {
  ACCOUNT_TOKEN,
  encrypt,
  encryptedSecret,
  revisionOf,
  SECRETS_KEY,
} from '../../../test/support/etcd-records';
import { corrupt, edits, FUZZ, streamOf } from '../../../test/support/fuzz';
import { hideTokens } from './hide-tokens';

const MIB = 1024 * 1024;
const SECRETS = { bootstrapToken: 'newest.secret', secretboxEncryptionSecret: SECRETS_KEY };
const TOKEN = encryptedSecret(ACCOUNT_TOKEN);
const OPAQUE = encryptedSecret('Opaque', ACCOUNT_TOKEN);

function entry(name: string, value: Buffer | undefined, isHidden = false): Buffer {
  const stored = isHidden ? value && Buffer.alloc(value.length) : value;
  const revision = revisionOf(2, `/${isHidden ? 'replaced' : 'registry'}/secrets/${name}`, stored);
  return Buffer.concat([revision.key, revision.value]);
}

const revisions = (hidesBootstrap: boolean, hidesAccounts: boolean): Buffer =>
  Buffer.concat([
    Buffer.alloc(8),
    entry('kube-system/bootstrap-token-abcdef', OPAQUE, hidesBootstrap),
    entry('kube-system/bootstrap-token-abcdef', undefined, hidesBootstrap),
    entry('kube-system/bootstrap-token-newest', OPAQUE),
    entry('default/bootstrap-token-abcdef', OPAQUE),
    Buffer.from('a value that names /registry/secrets/kube-system/bootstrap-token-abcdef'),
    entry('shop/gitops', TOKEN, hidesAccounts),
    entry('shop/gitops', undefined),
    entry('shop/gitops', OPAQUE),
    entry(`shop/${'long'.repeat(60)}`, TOKEN, hidesAccounts),
    entry('shop/other-key', encryptedSecret(ACCOUNT_TOKEN, '', Buffer.alloc(32).toString('base64'))),
  ]);

const hide = (input: Buffer, isCopy: boolean, sizes?: number[]): Promise<Buffer> =>
  buffer(hideTokens(SECRETS, { isCopy })(streamOf(input, sizes)));

test.each([
  ['a copy', true],
  ['a restore in place', false],
])(
  '%s loses every revision of the tokens that are not its own, and no other byte changes',
  async (_, isCopy) => {
    expect(await hide(revisions(false, false), isCopy, [7])).toEqual(revisions(true, isCopy));
  },
);

test('a token is hidden wherever the stream is cut', async () => {
  const large = encryptedSecret(ACCOUNT_TOKEN, Buffer.alloc(MIB));
  for (const cut of [2 * MIB, 4 * MIB]) {
    for (const before of [-22, -21, -3, 0, 17, 18, 19, 20, 21, 30, MIB / 2]) {
      const database = (isHidden: boolean): Buffer =>
        Buffer.concat([Buffer.alloc(cut - before), entry('shop/large', large, isHidden)], 7 * MIB);
      expect(await hide(database(false), true, [65_536])).toEqual(database(true));
    }
  }
});

test('a damaged database keeps its length', () =>
  fc.assert(
    fc.asyncProperty(edits, async (changes) => {
      const input = corrupt(revisions(false, false), changes);
      expect(await hide(input, true)).toHaveLength(input.length);
    }),
    FUZZ,
  ));

test('a deletion at the end of a page leaves the next page as it is', async () => {
  // Page 0x102a, whose number also reads as the tag and the length of a value.
  const nextPage = Buffer.from(`2a100000000000000200010000000000${'ff'.repeat(16)}`, 'hex');
  const database = (isHidden: boolean): Buffer =>
    Buffer.concat([
      Buffer.alloc(8),
      entry('kube-system/bootstrap-token-abcdef', undefined, isHidden),
      nextPage,
    ]);
  expect(await hide(database(false), false)).toEqual(database(true));
});

test('a token that an API server has stored as JSON is hidden', async () => {
  const asJson = (type: string): Buffer =>
    encrypt(Buffer.from(`${JSON.stringify({ kind: 'Secret', type })}\n`));
  const database = (isHidden: boolean): Buffer =>
    Buffer.concat([
      Buffer.alloc(8),
      entry('shop/gitops', asJson(ACCOUNT_TOKEN), isHidden),
      entry('shop/password', asJson('Opaque')),
      entry('shop/damaged', encrypt(Buffer.from('{'))),
    ]);
  expect(await hide(database(false), true)).toEqual(database(true));
});
