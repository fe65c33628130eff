import { rolloutTitle } from './rollout-title';

const NOTHING = { talosVersion: null, kubernetesVersion: null, drain: null };
const drain = { from: 'old', to: 'new' };

test.each([
  [
    { kind: 'versions', talosVersion: '1.13.9', kubernetesVersion: '1.36.4' },
    'Talos 1.13.9, Kubernetes 1.36.4',
  ],
  [{ kind: 'patch', kubernetesVersion: '1.36.4' }, 'Kubernetes 1.36.4'],
  [{ kind: 'config' }, 'Config rollout'],
  [{ kind: 'drain', drain }, 'Drain of old to new'],
  [{ kind: 'conversion' }, 'Conversion to hidden nodes'],
  [{ kind: 'lost-site', drain }, 'Loss of old, restoring at new'],
] as const)('the rollout %j has the title "%s"', (target, title) => {
  expect(rolloutTitle({ ...NOTHING, ...target })).toBe(title);
});
