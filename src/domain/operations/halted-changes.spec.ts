import type { Condition } from '../shared/condition';
import { findHaltedChanges, type ChangeHistory, type PastOperation } from './halted-changes';

const SINCE = '2026-01-02T00:00:00Z';
const halt = (type: Condition['type'], reason: Condition['reason']): Condition => ({
  type,
  reason,
  status: 'False',
  message: '',
  lastTransitionTime: SINCE,
});
const failed = (code: string, requestedBy = 'token:ada', at = SINCE): PastOperation => ({
  state: 'Failed',
  steps: [{}],
  requestedBy,
  error: { code },
  finishedAt: new Date(at),
});
const succeeded: PastOperation = { ...failed(''), state: 'Succeeded', error: null };

const TALOS = { conditions: [halt('TalosUpToDate', 'RolledBack')] };
const PATCH = { ...TALOS, maintenance: { upgradedFrom: { talosVersion: ['1.13.8'] } } };
const CONFIG = {
  conditions: [halt('ConfigAccepted', 'ConfigRejected'), halt('ConfigUpToDate', 'ConfigRejected')],
};

test.each<[string, string[], Partial<ChangeHistory>]>([
  ["the tenant's upgrade, after a later change succeeded", ['tenant'], { ...TALOS, operations: [succeeded] }],
  [
    "the tenant's upgrade, after an operator's retry failed",
    ['tenant'],
    { ...TALOS, operations: [failed('ROLLED_BACK', 'platform:olga')] },
  ],
  [
    'a retry that no reconcile has seen',
    [],
    { ...TALOS, operations: [{ ...succeeded, state: 'Pending', steps: [] }] },
  ],
  [
    "the platform's urgent upgrade",
    ['platform'],
    { ...PATCH, isRequested: true, operations: [failed('ROLLED_BACK', 'platform:olga')] },
  ],
  [
    "the platform's upgrade, which failed the tenant's scaling",
    ['platform'],
    { ...PATCH, operations: [failed('ROLLED_BACK')] },
  ],
  [
    "the tenant's new image of the platform's version",
    ['tenant'],
    { ...PATCH, isRequested: true, operations: [failed('ROLLED_BACK')] },
  ],
  [
    "the tenant's rejected patch",
    ['tenant'],
    { ...CONFIG, operations: [succeeded, failed('CONFIG_REJECTED')] },
  ],
  [
    "the platform's config, after the tenant corrected a patch",
    ['platform'],
    { ...CONFIG, operations: [succeeded, failed('CONFIG_REJECTED', 'token:ada', '2026-01-01T00:00:00Z')] },
  ],
  ['a failed upgrade whose machine has recovered', [], { operations: [failed('UPGRADE_TIMED_OUT')] }],
  ['a locked machine', [], { conditions: [halt('TalosUpToDate', 'Locked')] }],
])('%s gives halts of %j', (_title, requesters, given) => {
  const halts = findHaltedChanges({
    conditions: [],
    maintenance: {},
    isRequested: false,
    operations: [],
    ...given,
  });
  expect(halts.map(({ requester }) => requester)).toEqual(requesters);
});
