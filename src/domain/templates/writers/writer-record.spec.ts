import type { ClusterState } from '../list-template-fields';
import { parseTemplate } from '../parse-template';
import { describeReverts } from './describe-reverts';
import type { WriterKind } from './writer';
import { findReverts, recordWrite, type Change, type WriterRecord } from './writer-record';

interface Values {
  readonly size?: number;
  readonly team?: string;
  readonly kubernetes?: string;
  readonly hasGpus?: boolean;
  /** One letter for each patch. */
  readonly patches?: string;
}
/** `old release` is a server that does not keep the record. */
type Write = readonly [WriterKind | 'platform' | 'unknown' | 'old release', Values];

function stateOf({ size = 2, team, kubernetes = '1.36.3', hasGpus, patches = '' }: Values): ClusterState {
  const list = patches
    .split('')
    .map((name) => ({ name, inline: { machine: { nodeLabels: { [name]: 'x' } } } }));
  const text = [
    `kind: Cluster\nname: shop\nkubernetes: {version: v${kubernetes}}\ntalos: {version: v1.14.2}${team ? `\nlabels: {team: ${team}}` : ''}`,
    'kind: ControlPlane\nmanaged: {enabled: true, size: xs}',
    `kind: Workers\nmachineClass: {name: small, size: ${size}}\npatches: ${JSON.stringify(list)}`,
    ...(hasGpus ? ['kind: Workers\nname: gpu\nmachineClass: {name: large, size: 1}'] : []),
  ].join('\n---\n');
  return { spec: parseTemplate({ text }).spec!, deletionProtection: false, konnectivityDefault: false };
}

/** What the last of these writes is warned of, for a cluster that a file created. */
function warnings(writes: readonly Write[]): string[] {
  let record: WriterRecord = {};
  let before: ClusterState | undefined;
  let found: string[] = [];
  for (const [kind, values] of [['file', {}] as const, ...writes]) {
    const change: Change = { before, after: stateOf(values), digest: String };
    if (kind === 'platform' || kind === 'unknown') {
      record = recordWrite(record, change, kind === 'platform' ? kind : undefined);
    } else if (kind !== 'old release') {
      found = describeReverts('shop', findReverts(record, change, kind)).map(({ what }) => `${what}.`);
      record = recordWrite(record, change, { kind, by: 'user:a', at: '2026-01-01T00:00:00Z' });
    }
    before = change.after;
  }
  return found.map((reason) => reason.replace('what user:a changed with ', ''));
}

const SIZE = 'Workers[workers].machineClass.size';

// prettier-ignore
test.each<[string, string[], Write[]]>([
  ['a form and a command, then the old file', ['the console: Cluster.labels.team.', `a command: ${SIZE}.`], [['console', { team: 'a' }], ['command', { team: 'a', size: 3 }], ['file', {}]]],
  ['a form, then a file with a third value', [`the console: ${SIZE}.`], [['console', { size: 3 }], ['file', { size: 4 }]]],
  ['a form, then a file that has its change and another', [], [['console', { size: 3 }], ['file', { size: 3, team: 'a' }]]],
  ['a form, a file that catches up, and a file that changes it', [], [['console', { size: 3 }], ['file', { size: 3 }], ['file', {}]]],
  ['a form that is changed back, then a changed file', [], [['console', { size: 3 }], ['command', {}], ['file', { size: 4 }]]],
  ['an added patch and a file that has it and another', [], [['console', { patches: 'a' }], ['file', { patches: 'ab' }]]],
  ['reordered patches, then the old file', ['the console: Workers[workers].patches.'], [['file', { patches: 'ab' }], ['console', { patches: 'ba' }], ['file', { patches: 'ab' }]]],
  ['an added pool, then the old file', ['a command: Workers[gpu].'], [['command', { hasGpus: true }], ['file', {}]]],
  ['a command, then a form', [], [['command', { size: 3 }], ['console', {}]]],
  ['a file, then an earlier file', [], [['file', { size: 3 }], ['file', {}]]],
  ['Terraform, then the old file', [`Terraform: ${SIZE}.`], [['terraform', { size: 3 }], ['file', {}]]],
  ['Terraform, two files, and Terraform again', [`a file: ${SIZE}, Cluster.labels.team.`], [['terraform', {}], ['file', { size: 3 }], ['file', { size: 3, team: 'a' }], ['terraform', {}]]],
  ['an automatic patch, then a changed file', [], [['platform', { kubernetes: '1.36.4' }], ['file', { kubernetes: '1.36.8' }]]],
  ['a form and an automatic patch, then the old file', [`the console: ${SIZE}.`], [['console', { size: 3 }], ['platform', { size: 3, kubernetes: '1.36.4' }], ['file', {}]]],
  ['an unknown client, then the old file', [], [['unknown', { size: 3 }], ['file', {}]]],
  ['a form that an unknown client overwrites, then the old file', [], [['console', { size: 3 }], ['unknown', { size: 4 }], ['file', {}]]],
  ['a form that an old release overwrites, then the old file', [], [['console', { size: 3 }], ['old release', { size: 4 }], ['file', {}]]],
])('after %s, the sync is warned of %j', (_title, expected, writes) => {
  expect(warnings(writes)).toEqual(expected);
});
