import { whyNotJoin } from './evaluate-join';
import type { MachineFacts } from './machine-facts';

test.each<[string, Partial<MachineFacts>, boolean]>([
  ['the same Talos is on its disk', { isInstalled: true, talosVersion: '1.12.4' }, true],
  ['a newer patch of it', { isInstalled: true, talosVersion: '1.12.11' }, true],
  ['an older one, which is upgraded later', { isInstalled: true, talosVersion: '1.11.6' }, true],
  ['a newer one, which would never go back', { isInstalled: true, talosVersion: '1.13.2' }, false],
  ['a newer build of somebody’s own', { isInstalled: true, talosVersion: '1.13.0-alpha.2-6-g64a' }, false],
  ['a newer one runs, and nothing is on its disk', { isInstalled: false, talosVersion: '1.13.2' }, true],
  ['it does not tell its version', { isInstalled: true }, true],
  ['it does not tell what is on its disk', { talosVersion: '1.13.2' }, true],
  ['it has a config', { contact: 'configured', isInstalled: true, talosVersion: '1.13.2' }, true],
])('a cluster on Talos 1.12.4: %s', (_, facts, may) => {
  expect(whyNotJoin({ contact: 'maintenance', ...facts }, '1.12.4') === undefined).toBe(may);
});
