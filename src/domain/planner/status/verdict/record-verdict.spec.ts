import { later } from '../../../../../test/support/a-cluster';
import { NOT_PROBED, type StoredVerdict, type Verdict } from '../../model/verdict';
import { recordVerdict } from './record-verdict';

const VERDICTS = {
  up: { status: 'available' },
  risk: { status: 'at-risk', alarm: 'at-risk' },
  blip: { status: 'unknown', reason: 'Unconfirmed' },
  late: { status: 'at-risk', alarm: 'at-risk', failingSince: later(500) },
  doubt: { status: 'unknown', reason: 'Unconfirmed', alarm: 'unknown' },
  down: { status: 'unavailable', alarm: 'unavailable' },
  overload: { status: 'unavailable', reason: 'Overloaded', alarm: 'unavailable' },
  reboot: { status: 'unavailable', planned: true },
  restore: { status: 'restoring' },
  new: { status: 'unknown', reason: 'Creating' },
} satisfies Record<string, Partial<Verdict>>;

function record(names: string): { events: string[]; stored: StoredVerdict | undefined } {
  const events: string[] = [];
  let stored: StoredVerdict | undefined;
  for (const [index, name] of names.split(' ').entries()) {
    const verdict = { ...NOT_PROBED, ...VERDICTS[name as keyof typeof VERDICTS] };
    const recorded = recordVerdict(stored, verdict, later(index * 1000));
    stored = recorded.stored;
    events.push(...(recorded.event === undefined ? [] : [recorded.event.reason.replace('Cluster', '')]));
  }
  return { events, stored };
}

test.each([
  ['new up blip up reboot up restore up', []],
  ['up risk blip risk up up', ['AtRisk', 'Recovered']],
  ['up blip doubt down doubt down up', ['Unreachable', 'Unavailable', 'Recovered']],
  ['up reboot down restore risk up', ['Unavailable', 'Recovered']],
  ['up risk doubt risk doubt risk up', ['AtRisk', 'Recovered']],
  ['up risk down risk down up', ['AtRisk', 'Unavailable', 'Recovered']],
  ['up down risk doubt down up risk down', ['Unavailable', 'Recovered', 'AtRisk', 'Unavailable']],
  ['up overload down overload risk overload up', ['Unavailable', 'Recovered']],
  ['up down overload down overload', ['Unavailable', 'Unavailable']],
])('the verdicts %s announce %j', (names, events) => {
  expect(record(names).events).toEqual(events);
});

test.each([
  ['up risk risk', later(1000).toISOString()],
  ['up up late', later(500).toISOString()],
  ['up blip doubt down', later(1000).toISOString()],
  ['up risk down', later(2000).toISOString()],
  ['new new', undefined],
])('after the verdicts %s, the status dates from %s', (names, since) => {
  expect(record(names).stored?.since).toBe(since);
});
