import { checkResults } from '../templates/check-results';
import { parseTemplate } from '../templates/parse-template';
import { listConsequences } from './list-consequences';
import { previewConfigs } from './preview-configs';

interface Draft {
  readonly size?: string;
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly patch?: string;
  readonly hiddenNodes?: boolean;
  readonly upgradesInPlace?: boolean;
}

function parse({ size = 'xs', talos = '1.13.8', kubernetes = '1.34.2', patch = '{debug: false}' }: Draft) {
  const text = `kind: Cluster\nname: a\ntalos: {version: v${talos}}\nkubernetes: {version: v${kubernetes}}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${size}}\npatches: [{name: p, inline: ${patch}}]\n`;
  const { spec, locate, violations } = parseTemplate({ text });
  if (spec === undefined) {
    throw new Error(JSON.stringify(violations));
  }
  return { spec, locate };
}

const FLAG = '{cluster: {apiServer: {extraArgs: {event-ttl: 2h}}}}';

test.each<[Draft, Draft, RegExp]>([
  [
    {},
    { talos: '1.13.9' },
    /stays available while a new machine takes over.* without room .* it reboots instead/,
  ],
  [
    {},
    { talos: '1.13.9', kubernetes: '1.34.3' },
    /takes over.* for the Kubernetes upgrade, .* it restarts once/,
  ],
  [{}, { talos: '1.14.0' }, /is unavailable for a few minutes during each reboot/],
  [
    { upgradesInPlace: true },
    { talos: '1.13.9' },
    /is unavailable for a few minutes during each reboot, because the control plane has 1 machine/,
  ],
  [{}, { kubernetes: '1.34.3' }, /is unavailable for up to a minute .* it restarts once/],
  [{}, { kubernetes: '1.35.4' }, /it restarts at most twice/],
  [{ hiddenNodes: true }, { kubernetes: '1.35.4' }, /it restarts once/],
  [{}, { kubernetes: '1.34.3', patch: FLAG }, /it restarts at most twice/],
  [{ size: 'm' }, { size: 'm', kubernetes: '1.34.3' }, /stays available.* each API server restarts once/],
  [{ size: 'm', hiddenNodes: true }, { size: 'm', kubernetes: '1.35.4' }, /restarts at most twice/],
  [
    {},
    { patch: '{cluster: {scheduler: {config: {percentageOfNodesToScore: 50}}}}' },
    /is unavailable .* it restarts once/,
  ],
  [{}, { patch: FLAG }, /is unavailable for up to a minute/],
  [{}, { patch: '{machine: {nodeLabels: {a: b}}}' }, /^$/],
  [
    { size: 'm' },
    { size: 'm', talos: '1.13.9' },
    /stays available, because the control plane has 3 machines/,
  ],
  [{ size: 'm' }, { size: 'm', patch: FLAG }, /stays available/],
  [{}, { size: 'm' }, /^$/],
])('a change from %j to %j says of the Kubernetes API: %s', (from, to, expected) => {
  const before = parse(from).spec;
  const after = parse(to).spec;
  const groups = previewConfigs({ before, after, contractVersion: '1.13.8' });
  const said = listConsequences(before, after, groups, [], from);
  expect(said.find(({ what }) => what.startsWith('the Kubernetes API'))?.what ?? '').toMatch(expected);
});

const manifests = (contents: string): string =>
  `{cluster: {inlineManifests: [{name: a, contents: ${contents}}]}}`;

test.each<[string | undefined, string, boolean, string[]]>([
  [
    undefined,
    '{cluster: {network: {cni: {name: none}}, proxy: {disabled: true}}}',
    true,
    ['daemonset/kube-flannel', 'daemonset/kube-proxy'],
  ],
  [undefined, '{cluster: {coreDNS: {disabled: true}}}', true, ['deployment/coredns']],
  [undefined, '{cluster: {coreDNS: {disabled: true}}}', false, []],
  ['{cluster: {proxy: {disabled: true}}}', '{cluster: {proxy: {disabled: true}}}', true, []],
  [manifests('x'), manifests('z'), true, ['kubectl.']],
  [undefined, manifests('x'), true, []],
])('changing the patch %s to %s (running: %s) warns about %j', (from, patch, isRunning, expected) => {
  const { spec, locate } = parse({ patch });
  const { warnings } = checkResults(spec, {
    locate,
    before: parse(from === undefined ? {} : { patch: from }).spec,
    isRunning,
  });
  expect(warnings.map(({ remedy }) => remedy.split(' ').at(-1))).toEqual(expected);
});
