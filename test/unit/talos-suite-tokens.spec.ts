/** How the stage `rotate-keys` tells which key signed a pod's token. */
import { generateKeyPairSync } from 'node:crypto';
import { isSignedWith, signAgain, tokenFilesOf } from '../talos/agent-mode/tokens';

const newKey = (): string =>
  generateKeyPairSync('rsa', { modulusLength: 2048 })
    .privateKey.export({ type: 'pkcs1', format: 'pem' })
    .toString();

it('a token that is signed again keeps its claims, and verifies only with that key', () => {
  const key = newKey();
  const other = newKey();
  const token = signAgain('header.claims.signature', key);
  expect(token.split('.')[1]).toBe('claims');
  expect([isSignedWith(token, key), isSignedWith(token, other), isSignedWith('', key)]).toEqual([
    true,
    false,
    false,
  ]);
});

it('finds each projected token of a pod, and no other volume', () => {
  const volumes = [
    { name: 'state' },
    { name: 'api', projected: { sources: [{}, { serviceAccountToken: { path: 'token' } }] } },
  ];
  expect(tokenFilesOf({ metadata: { uid: 'u' }, spec: { volumes } })).toEqual([
    '/var/lib/kubelet/pods/u/volumes/kubernetes.io~projected/api/token',
  ]);
  expect(tokenFilesOf({ metadata: { uid: 'u' }, spec: {} })).toEqual([]);
});
