import { T0 } from '../../../../test/support/a-cluster';
import {
  ago,
  healthy,
  living,
  silent,
  also,
  type Row,
  check,
} from '../../../../test/support/a-running-control-plane';
import { STRAY_AFTER_MS, JOINING_LIMIT_MS } from './plan-membership-repair';
import { CHANGE_LIMIT_MS } from '../disruption/membership-change';

describe('etcd members without a machine', () => {
  const since = (ms: number): object => ({ strays: [{ memberId: 'x', since: ago(ms) }] });
  test.each<Row>([
    {
      name: 'are marked when they are first seen',
      given: living(3).members(also('x')),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'are kept for a minute',
      given: living(3)
        .members(also('x'))
        .with(since(STRAY_AFTER_MS - 1)),
      steps: [],
    },
    {
      name: 'are removed by ID after a minute',
      given: living(3).members(also('x')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are forgotten when they are gone',
      given: living(3).with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'are removed one at a time',
      given: living(5)
        .members(also('x'), also('y'))
        .with({ strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })) }),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are kept if removal would break quorum',
      given: living(3, 'ab')
        .seen('a', { kubernetesReady: false })
        .seen('b', { kubernetesReady: false })
        .members(also('x'), also('y'))
        .with({
          strays: ['x', 'y'].map((memberId) => ({ memberId, since: T0 })),
        }),
      steps: ['CreateRequests control-planes'],
      refused: ['RemoveMember x QuorumLost'],
    },
    {
      name: 'include the former member of a machine that has a new one',
      given: living(3).members(also('x', 'c')).with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember c'],
    },
    {
      name: 'exclude the member of an unreachable machine',
      given: living(3, 'ab').machine('c', 'down', silent(1, 'cc')).members(also('cc', 'other-name')),
      steps: [],
    },
    {
      name: 'exclude the member of a machine that is gone',
      given: living(3, 'ab').machine('c', 'gone', silent(1, 'cc')).members(also('cc', 'c')),
      steps: ['Remediate c'],
    },
    {
      name: 'are kept if unstarted while a machine is joining',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(JOINING_LIMIT_MS - 1)),
      steps: [],
    },
    {
      name: 'are removed if they stay unstarted past the timeout',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', '', true))
        .with(since(JOINING_LIMIT_MS)),
      steps: ['RemoveMember x'],
    },
    {
      name: 'are kept as a learner of an unknown name while a machine is joining',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', 'other-name', true))
        .with(since(JOINING_LIMIT_MS - 1)),
      steps: [],
    },
    {
      name: 'are removed if they stay a learner of an unknown name past the timeout',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000) })
        .members(also('x', 'other-name', true))
        .with(since(JOINING_LIMIT_MS)),
      steps: ['RemoveMember other-name'],
    },
    {
      name: 'are removed as a learner after a minute if no machine is joining',
      given: living(3)
        .members(also('x', 'other-name', true))
        .with(since(STRAY_AFTER_MS)),
      steps: ['RemoveMember other-name'],
    },
    {
      name: 'exclude the learner of a wiped machine, which cannot report its ID',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', 'c', true))
        .with(since(STRAY_AFTER_MS)),
      steps: ['MarkStrays demo'],
    },
    {
      name: 'exclude an unstarted member that a wiped machine may be about to start',
      given: living(3, 'ab')
        .machine('c', 'waiting', { configAppliedAt: ago(60_000), ...silent(1, 'before') })
        .members(also('x', '', true))
        .with(since(JOINING_LIMIT_MS - 1)),
      steps: [],
    },
    {
      name: 'include the member of a machine that someone else wiped',
      given: living(3, 'ab')
        .machine('c', 'wiped', { history: { ...healthy, memberId: 'c' } })
        .members(also('c'))
        .with({ strays: [{ memberId: 'c', since: ago(STRAY_AFTER_MS) }] }),
      steps: ['RemoveMember c'],
    },
    {
      name: 'are not removed while an earlier removal is unconfirmed',
      given: living(3)
        .members(also('x'))
        .with({
          ...since(STRAY_AFTER_MS),
          membershipChange: { memberId: 'x', sentAt: ago(CHANGE_LIMIT_MS - 1) },
        }),
      steps: [],
    },
    {
      name: 'are removed again if the removal call was lost',
      given: living(3)
        .members(also('x'))
        .with({
          ...since(STRAY_AFTER_MS),
          membershipChange: { memberId: 'x', sentAt: ago(CHANGE_LIMIT_MS) },
        }),
      steps: ['RemoveMember x'],
    },
  ])('$name', check);
});
