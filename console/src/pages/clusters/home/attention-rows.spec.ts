import type { Schemas } from '../../../api/client';
import { attentionRows } from './attention-rows';

const SINCE = '2026-06-01T12:00:00Z';
const SERVING = { status: 'available', reason: 'Serving', message: '', actor: 'nobody', next: '' } as const;
const judged = (name: string, verdict: Partial<Schemas['Verdict']> = {}) => ({
  name,
  verdict: { ...SERVING, action: null, planned: false, since: SINCE, ...verdict },
});
const stuck = (cluster: string, name: string, action: string): Schemas['StuckObject'] => ({
  cluster,
  name,
  action,
  kind: 'Machine',
  cause: 'Restore',
  waitsFor: 'QuorumLost',
  since: SINCE,
  message: 'it is down',
  forceable: false,
  actor: 'tenant',
  command: null,
});

test('each cluster has one row, with the advice of its verdict, its lost workers or its oldest stuck object', () => {
  const workers = {
    ready: 0,
    wanted: 2,
    loss: { message: '', actor: 'tenant', next: 'Add workers.' },
  } as const;
  const down = judged('down', { status: 'unavailable', next: 'Restore.', workers });
  const rows = attentionRows(
    [
      judged('bare', { workers }),
      down,
      down,
      judged('slow'),
      judged('fine'),
      judged('planned', { status: 'restoring', planned: true }),
    ],
    [stuck('down', 'a', 'No action needed.'), stuck('slow', 'b', 'Wait.'), stuck('slow', 'c', 'Fix it.')],
  );
  expect(rows.map(({ cluster, advice }) => `${cluster}: ${advice}`)).toEqual([
    'down: Restore.',
    'bare: Add workers.',
    'slow: Wait.',
  ]);
  expect(rows[2]?.problem).toBe('Machine b is stuck: it is down (and 1 more)');
});
