import { printTaint, taintOf } from './labels-and-taints';
import { updateTaints } from './update-taints';

const parse = (list: string[]) => list.map((text) => taintOf(text.split('=') as [string, string]));
const STARTUP = 'agent-not-ready=true:NoExecute';
const KEYS = ['agent-not-ready'];
const MINE = 'mine=:NoSchedule';

interface Case {
  readonly current?: string[];
  readonly wanted?: string[];
  readonly keys?: string[];
  readonly taints?: string[];
  readonly newerKeys?: string[];
  readonly formerKeys?: string[];
}

test.each<[string, Case, string[] | undefined]>([
  ['a taint that an agent removed stays removed', { keys: KEYS, taints: [STARTUP] }, undefined],
  ['a taint that an agent removed under 0.5.0 stays removed', { keys: KEYS }, undefined],
  ["a taint that an agent removed before the Node's first update stays removed", {}, undefined],
  ['a taint that is newer than the config of a new Node is added', { newerKeys: KEYS }, [STARTUP]],
  ['a new taint of the template is added', { current: [MINE], keys: [], taints: [] }, [MINE, STARTUP]],
  ['a new taint of the template is added to a Node of 0.5.0', { keys: [] }, [STARTUP]],
  [
    'a new taint brings no removed one back',
    { wanted: [STARTUP, 'gpu=:NoSchedule'], keys: KEYS, taints: [STARTUP] },
    ['gpu=:NoSchedule'],
  ],
  [
    'a changed taint is written again',
    { keys: KEYS, taints: ['agent-not-ready=true:NoSchedule'] },
    [STARTUP],
  ],
  [
    'a taint that a new Node registered with an old value is replaced',
    { current: ['agent-not-ready=old:NoExecute'] },
    [STARTUP],
  ],
  [
    'a taint that left the template is removed',
    { current: [STARTUP, MINE], wanted: [], keys: KEYS, taints: [STARTUP] },
    [MINE],
  ],
  [
    'a former taint that a new Node registered is removed',
    { current: [STARTUP], wanted: [], formerKeys: KEYS },
    [],
  ],
])(
  '%s',
  (_, { current = [], wanted = [STARTUP], keys, taints, newerKeys = [], formerKeys = [] }, expected) => {
    const updated = updateTaints(
      parse(current),
      { keys, taints },
      { wanted: parse(wanted), newerKeys, formerKeys },
    );
    expect(updated?.map(printTaint)).toEqual(expected);
  },
);
