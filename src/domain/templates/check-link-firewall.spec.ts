import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseTemplate } from './parse-template';
import { checkResults } from './check-results';

const HETZNER = readFileSync(join(__dirname, '../../../deploy/omni/patches/hetzner-firewall.yaml'), 'utf8');

function codesOf(patch: string, talos: string): string[] {
  const text = `kind: Cluster
name: shop
kubernetes: {version: v1.36.8}
talos: {version: v${talos}}
---
kind: ControlPlane
machineClass: {name: own, size: 3}
patches: [{name: firewall, inline: ${JSON.stringify(patch)}}]
`;
  const { violations, warnings } = checkResults(parseTemplate({ text }).spec!, { locate: () => undefined });
  return [...violations, ...warnings].map(({ code }) => code);
}

const ONLY_TALOS_API = HETZNER.replace('1-65535', '50000');

test.each([
  ["the Hetzner example's firewall", HETZNER, '1.13.14', []],
  [
    'a firewall for another source',
    HETZNER.replace('7403::1/128', '7404::1/128'),
    '1.14.7',
    ['FIREWALL_BLOCKS_LINK'],
  ],
  ['a firewall that closes the Kubernetes API', ONLY_TALOS_API, '1.13.14', ['FIREWALL_BLOCKS_LINK']],
  ['that firewall on a release that admits the tunnel', ONLY_TALOS_API, '1.14.8', []],
])('%s gets the matching warning', (_, patch, talos, codes) => {
  expect(codesOf(patch, talos)).toEqual(codes);
});
