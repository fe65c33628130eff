import { parseTemplate } from '../templates/parse-template';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { immediateStart } from './immediate-start';
import { listConsequences } from './list-consequences';
import { withActions, type PreviewedMachine } from './machine-actions';
import { previewConfigs, type ConfigGroup } from './preview-configs';

const A = '11111111-1111-1111-1111-111111111111';
const B = '22222222-2222-2222-2222-222222222222';
const C = '33333333-3333-3333-3333-333333333333';

function spec(documents: string): ClusterSpec {
  const head = 'kind: Cluster\nname: demo\nkubernetes: {version: v1.36.2}\ntalos: {version: v1.13.9}\n';
  const { spec: parsed, violations } = parseTemplate({ text: head + documents });
  if (parsed === undefined) {
    throw new Error(JSON.stringify(violations));
  }
  return parsed;
}

const OWN = `---\nkind: ControlPlane\nmachines: [${A}]\n`;
const workers = (more = '', ids = `${B}, ${C}`): string => `---\nkind: Workers\nmachines: [${ids}]\n${more}`;
const machine = (id: string, inline: string): string =>
  `---\nkind: Machine\nname: ${id}\npatches: [{name: own, inline: ${inline}}]\n`;
const patches = (inline: string): string => `patches: [{name: p, inline: ${inline}}]\n`;

const preview = (before: ClusterSpec | undefined, after: ClusterSpec): ConfigGroup[] =>
  previewConfigs({ before, after, contractVersion: '1.13.9' });
const summary = (groups: readonly ConfigGroup[]): string[] =>
  groups.map(({ machineSet, machine: own, machines, effect, reboot }) =>
    [machineSet, own, machines, effect, ...reboot].filter((part) => part !== undefined).join(' '),
  );

describe('the config preview', () => {
  const plain = spec(OWN + workers());
  test.each([
    ['an unchanged spec affects no machine', plain, ['control-planes 1 none', 'workers 2 none']],
    [
      'a cluster-wide sysctl applies live to all machines',
      spec(patches('{machine: {sysctls: {a: "1"}}}') + OWN + workers()),
      ['control-planes 1 live', 'workers 2 live'],
    ],
    [
      'a file patch for workers reboots the workers',
      spec(
        OWN +
          workers(
            patches('{machine: {files: [{path: /var/a, op: create, content: x, permissions: 0o600}]}}'),
          ),
      ),
      ['control-planes 1 none', 'workers 2 reboot machine.files'],
    ],
    [
      'a label on one worker applies live to that worker only',
      spec(OWN + workers() + machine(B, '{machine: {nodeLabels: {a: b}}}')),
      ['control-planes 1 none', 'workers 1 none', `workers ${B} 1 live`],
    ],
    [
      'removing one worker leaves the other configs unchanged',
      spec(OWN + workers('', B)),
      ['control-planes 1 none', 'workers 1 none'],
    ],
    [
      'removing the Workers document removes the set',
      spec(OWN),
      ['control-planes 1 none', 'workers 0 remove'],
    ],
    [
      'a new set is installed',
      spec(`${OWN}${workers('', B)}---\nkind: Workers\nname: more\nmachines: [${C}]\n`),
      ['control-planes 1 none', 'workers 1 none', 'more 1 install'],
    ],
  ])('%s', (_what, after, expected) => {
    expect(summary(preview(plain, after))).toEqual(expected);
  });

  test('a new cluster is installed', () => {
    expect(summary(preview(undefined, plain))).toEqual(['control-planes 1 install', 'workers 2 install']);
  });

  test('the diff contains only the changed lines', () => {
    const [group] = preview(
      plain,
      spec(patches('{machine: {sysctls: {vm.swappiness: "10"}}}') + OWN + workers()),
    );
    const changed = group?.diff.split('\n').filter((line) => /^[+-][^+-]/.test(line));
    expect(changed).toEqual(['+  sysctls:', '+    vm.swappiness: "10"']);
  });

  test('a changed secret is reported without either value', () => {
    const auth = (password: string): ClusterSpec =>
      spec(
        OWN +
          workers(patches(`{machine: {registries: {config: {r.example: {auth: {password: ${password}}}}}}}`)),
      );
    const [, group] = preview(auth('hunter1'), auth('hunter2'));
    expect(group).toMatchObject({ effect: 'live', diff: '(a redacted value changed)\n' });
  });

  test('the diff of a managed cluster hides platform patches', () => {
    const managed = (label: string): ClusterSpec =>
      spec(
        patches(`{machine: {nodeLabels: {team: ${label}}}}`) +
          '---\nkind: ControlPlane\nmanaged: {enabled: true}\n',
      );
    const [group] = preview(managed('a'), managed('b'));
    expect(group?.diff).toContain('+    team: b');
    expect(group?.diff).not.toMatch(/kubespan|metrics|0\.0\.0\.0/i);
  });
});

describe('the consequences of a change', () => {
  const say = (before: ClusterSpec | undefined, after: ClusterSpec): string[] =>
    listConsequences(before, after, preview(before, after)).map(({ what, destructive }) =>
      destructive ? `! ${what}` : what,
    );
  const plain = spec(OWN + workers());

  test.each([
    ['an unchanged spec has none', plain, []],
    [
      'a removed machine is named',
      spec(OWN + workers('', B)),
      [`! 1 machine of pool workers wiped and released: ${C}`],
    ],
    [
      'a removed set lists all of its machines as wiped',
      spec(OWN),
      [`! 2 machines of pool workers wiped and released: ${B}, ${C}`],
    ],
    [
      'a config change names the field that needs a reboot',
      spec(OWN + workers(patches('{machine: {env: {a: b}}}'))),
      ["2 machines of pool workers: reboot for machine.env, as the pool's updateStrategy allows"],
    ],
    [
      'an upgrade lists its order, and no config change without a reboot',
      { ...plain, talosVersion: '1.14.0' },
      [
        'Talos 1.13.9 to 1.14.0: each machine reboots once; the control plane first, one machine at a time, the etcd leader last, then pool workers',
        expect.stringContaining('TCP 4460'),
        'the Kubernetes API is unavailable for a few minutes during each reboot, because the control plane has 1 machine; workloads keep running',
        'Talos 1.13 to 1.14 is a minor upgrade, which cannot be undone',
      ],
    ],
  ])('%s', (_what, after, expected) => {
    expect(say(plain, after)).toEqual(expected);
  });

  test('removing an empty pool wipes nothing', () => {
    const empty = spec(`${OWN}---\nkind: Workers\nmachineClass: {name: a, size: 0}\n`);
    expect(say(empty, spec(OWN))).toEqual([]);
  });

  test('an upgrade that replaces the control plane names the pools whose workers reboot', () => {
    const managed = spec(`---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n${workers()}`);
    expect(say(managed, { ...managed, talosVersion: '1.13.10' })[0]).toMatch(
      /; then each worker of pool workers reboots once$/,
    );
  });

  test('resizing a class-based set lists the machines that are released or added', () => {
    const sized = (size: number): ClusterSpec =>
      spec(
        `---\nkind: ControlPlane\nmachineClass: {name: a, size: 1}\n---\nkind: Workers\nmachineClass: {name: a, size: ${size}}\n`,
      );
    expect(say(sized(3), sized(1))).toEqual(['! 2 machines of pool workers wiped and released']);
    expect(say(sized(1), sized(3))).toEqual(['2 machines of pool workers added']);
    expect(say(undefined, sized(2))).toEqual([
      'Creates 1 control-plane machine',
      'Creates 2 workers in pool workers',
    ]);
  });

  test.each([
    ['xs', 's', ['1 machine of the control plane replaced by machines of size s']],
    ['m', 'l', ['3 machines of the control plane replaced by machines of size l']],
    [
      'm',
      'xl',
      [
        '2 machines of the control plane added',
        '3 machines of the control plane replaced by machines of size xl',
      ],
    ],
    // The two sizes have the same shape, so the remaining machine stays.
    ['m', 's', ['! 2 machines of the control plane wiped and released']],
  ])('resizing a managed control plane from %s to %s lists the machine changes', (from, to, expected) => {
    const sized = (size: string): ClusterSpec =>
      spec(`---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${size}}\n`);
    const said = say(sized(from), sized(to)).map((what) => what.replace(/, one at a time.*/, ''));
    expect(said).toEqual(expected);
  });
});

test.each<[string, string, Partial<ClusterSpec>, string[]]>([
  ['managed', 'patch releases', { talosVersion: '1.13.10', kubernetesVersion: '1.36.3' }, []],
  ['managed', 'the next Talos', { talosVersion: '1.14.1' }, ['Talos 1.13 to 1.14']],
  ['managed', 'an earlier Kubernetes', { kubernetesVersion: '1.35.3' }, []],
  ['self-hosted', 'the next Talos', { talosVersion: '1.14.1' }, ['Talos 1.13 to 1.14']],
  ['self-hosted', 'the next Kubernetes', { kubernetesVersion: '1.37.0' }, ['Kubernetes 1.36 to 1.37']],
])('a change of a %s cluster to %s names these irreversible upgrades', (kind, _, versions, expected) => {
  const before = spec(kind === 'managed' ? '---\nkind: ControlPlane\nmanaged: {enabled: true}\n' : OWN);
  const consequences = listConsequences(before, { ...before, ...versions }, []);
  expect(consequences.filter(({ irreversible }) => irreversible)).toEqual(
    expected.map((upgrade) => ({
      what: `${upgrade} is a minor upgrade, which cannot be undone`,
      destructive: false,
      irreversible: true,
    })),
  );
});

describe('a config change that needs a reboot', () => {
  const FILE = '{machine: {files: [{path: /var/a, op: create, content: x, permissions: 0o600}]}}';
  const before = spec(OWN + workers());
  const worker = (id: string, name: string, isLocked: boolean): PreviewedMachine => ({
    id,
    name,
    setName: 'workers',
    state: 'Running',
    marks: isLocked ? [{ kind: 'lock' }] : [],
  });

  test.each([
    {
      title: 'skips a machine with its own patch that is locked',
      after: spec(OWN + workers() + machine(B, FILE)),
      machines: [worker(B, 'b', true), worker(C, 'c', false)],
      actions: ['none', 'none', 'skip'],
      lines: ['b: not changed until unlocked'],
    },
    {
      title: 'skips a machine that the template locks',
      after: spec(`${OWN}${workers()}${machine(B, FILE)}locked: true\n`),
      machines: [worker(B, 'b', false), worker(C, 'c', false)],
      actions: ['none', 'none', 'skip'],
      lines: ['b: not changed until unlocked'],
    },
    {
      title: 'reboots only the unlocked machine of a pool',
      after: spec(OWN + workers(patches(FILE))),
      machines: [worker(B, 'b', true), worker(C, 'c', false)],
      actions: ['none', 'reboot'],
      lines: ['b: not changed until unlocked', expect.stringMatching(/^1 machine of .*: reboot for/)],
    },
  ])('$title', ({ after, machines, actions, lines }) => {
    const groups = preview(before, after);
    expect(withActions({ before, after, machines }, groups).map(({ action }) => action)).toEqual(actions);
    expect(listConsequences(before, after, groups, machines).map(({ what }) => what)).toEqual(lines);
  });

  test.each([
    ['a reboot of locked workers', spec(OWN + workers(patches(FILE))), [B, C], []],
    ['a reboot of an unlocked worker', spec(OWN + workers(patches(FILE))), [B], ['The reboots start']],
    ['a Talos upgrade', { ...before, talosVersion: '1.13.11' }, [B, C], ['The reboots start']],
    ['a Kubernetes upgrade', { ...before, kubernetesVersion: '1.36.3' }, [B, C], ['The restarts begin']],
  ])('with a maintenance window, %s says only what starts at once', (_title, changed, locked, starts) => {
    const maintenanceWindow = spec(
      `maintenanceWindow: {start: "02:00", timeZone: UTC, duration: 2h}\n${OWN}`,
    ).maintenanceWindow;
    const after = { ...changed, ...(maintenanceWindow && { maintenanceWindow }) };
    const machines = [worker(B, 'b', locked.includes(B)), worker(C, 'c', locked.includes(C))];
    const groups = withActions({ before, after, machines }, preview(before, after));
    expect(immediateStart(before, after, groups).map(({ what }) => what.split(' at once')[0])).toEqual(
      starts,
    );
  });
});

describe('a patch together with a change of size', () => {
  const SYSCTL = patches('{machine: {sysctls: {a: "1"}}}');
  const pool = (size: number, more = ''): string =>
    `---\nkind: Workers\nmachineClass: {name: small, size: ${size}}\n${more}`;

  test.each([
    ['from 2 to 3', pool(2), pool(3, SYSCTL), ['2 machines']],
    ['from 3 to 2', pool(3), pool(2, SYSCTL), ['2 machines']],
    ['from 0 to 2', pool(0), pool(2, SYSCTL), []],
    ['by a listed machine', workers('', B), workers(SYSCTL), ['1 machine']],
    [
      'by a listed machine with its own patch',
      workers('', B),
      workers() + machine(C, '{machine: {nodeLabels: {a: b}}}'),
      [],
    ],
  ])('%s changes the config of only the machines that stay', (_, from, to, expected) => {
    const before = spec(OWN + from);
    const after = spec(OWN + to);
    const lines = listConsequences(before, after, preview(before, after), []).map(({ what }) => what);
    const changed = lines.filter((line) => line.includes('config changed'));
    expect(changed.map((line) => line.split(' of ')[0])).toEqual(expected);
  });
});
