import { planProviderAlerts, type AlertedProvider, type ProviderAlerts } from './provider-alerts';

const START = Date.parse('2026-06-01T12:00:00Z');
const LACK = ['No further control plane fits.'];

/** Polls every 15 seconds for ten minutes, and lists each event with its second. */
function eventsOf(
  factsAt: (second: number) => Partial<AlertedProvider> & { silentSince?: number },
): string[] {
  const events: string[] = [];
  let alerts: ProviderAlerts = {};
  for (let second = 0; second <= 600; second += 15) {
    const { silentSince = second, ...facts } = factsAt(second);
    const provider = {
      name: 'rack',
      isLost: false,
      capacityWarnings: [],
      lastHeartbeatAt: new Date(START + silentSince * 1000),
    };
    const plan = planProviderAlerts({ ...provider, ...facts, alerts }, new Date(START + second * 1000));
    alerts = plan.alerts;
    events.push(...plan.events.map(({ reason }) => `${second} ${reason}`));
  }
  return events;
}

test.each<[string, Parameters<typeof eventsOf>[0], string[]]>([
  [
    'five minutes of silence',
    (at) => (at < 300 ? { silentSince: 0 } : {}),
    ['135 ProviderOffline', '300 ProviderOnline'],
  ],
  ['a restart of the agent', (at) => (at < 90 ? { silentSince: 0 } : {}), []],
  [
    "a day's outage of Quorate, after which agents need a minute",
    (at) => (at < 60 ? { silentSince: -86_400 } : {}),
    [],
  ],
  ['an agent that has never called', () => ({ lastHeartbeatAt: null }), []],
  ['a declared loss', () => ({ isLost: true, silentSince: -600 }), []],
  [
    'a lack of room for five minutes',
    (at) => (at < 300 ? { capacityWarnings: LACK } : {}),
    ['120 ProviderLacksCapacity', '300 ProviderHasCapacity'],
  ],
  ['a lack of room for one minute', (at) => (at < 60 ? { capacityWarnings: LACK } : {}), []],
  [
    'a lack of room, and then no report',
    (at) => ({ capacityWarnings: at < 300 ? LACK : undefined }),
    ['120 ProviderLacksCapacity'],
  ],
])('%s tells operators once of each lasting change', (_, factsAt, events) => {
  expect(eventsOf(factsAt)).toEqual(events);
});
