import { living, word } from '../../../../../test/support/a-running-control-plane';
import { planCluster } from '../../plan-cluster';

const replacementAsked = { ...word, reason: 'its disk is slow' };

test.each([
  ['ReplacementRefused', living(3).marked('c', { replacementAsked, kept: word })],
  ['ReplacementQueued', living(5).marked('b', { replacementAsked }).marked('c', { replacementAsked })],
])('a requested replacement that waits as %s gives its reason only to the tenant', (cause, given) => {
  const wait = planCluster(given.build()).explain.waiting.find((one) => one.cause === cause);
  expect(wait?.message).toMatch(/^replacement requested: its disk is slow; /);
  expect(wait?.operatorMessage).toMatch(/^replacement requested; /);
});
