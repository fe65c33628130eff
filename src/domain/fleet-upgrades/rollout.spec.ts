import { rolloutOf, storedRollout, type RolloutKind, type StoredRollout } from './rollout';

const UNSET = {
  talosVersion: null,
  kubernetesVersion: null,
  automatic: false,
  overridesWindow: false,
  patchOnly: false,
  platformConfigId: null,
  drain: null,
  converts: false,
};
const drain = { from: 'old', to: 'new' };

test.each<[Partial<StoredRollout>, RolloutKind]>([
  [{ talosVersion: '1.13.9', kubernetesVersion: '1.36.4', overridesWindow: true }, 'versions'],
  [{ talosVersion: '1.13.9', patchOnly: true }, 'versions'],
  [{ kubernetesVersion: '1.36.4', automatic: true }, 'patch'],
  [{ platformConfigId: 'next', automatic: true }, 'config'],
  [{ drain }, 'drain'],
  [{ drain, overridesWindow: true }, 'drain'],
  [{ drain: { ...drain, isLost: true }, overridesWindow: true }, 'lost-site'],
  [{ converts: true, overridesWindow: true }, 'conversion'],
])('a row with %j is of the kind %s, and is stored with the same columns', (columns, kind) => {
  const row = { ...UNSET, ...columns };
  const rollout = rolloutOf(row);
  expect([rollout.kind, storedRollout(rollout)]).toEqual([kind, row]);
});
