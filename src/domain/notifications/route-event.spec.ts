import type { RemediationOutcome } from '../planner/model/cluster-step';
import { HALTS } from '../planner/status/condition-queries';
import { NOTIFICATION_TYPES } from './notification';
import { NOTIFICATION_TABLE } from './notification-table';
import { routeEvent, type PublishedEvent, type Subscriber } from './route-event';

const AT = new Date('2026-12-01T10:00:00Z');
const DOWN: PublishedEvent = {
  tenantId: 'acme',
  tenant: 'acme',
  tenantKind: 'tenant',
  cluster: 'shop',
  clusterId: null,
  reason: 'ClusterUnavailable',
  message: 'no quorum',
  topic: null,
  at: AT,
  outboxSeq: '1',
  isDeleting: false,
  earlierReasons: [],
};
const subscriber = (id: string, more: Partial<Subscriber> = {}): Subscriber => ({
  id,
  tenantId: id,
  inPlatform: id === 'platform',
  events: [],
  createdAt: new Date(0),
  ...more,
});
const EVERYONE = ['acme', 'globex', 'platform'].map((id) => subscriber(id));
const route = (event: Partial<PublishedEvent>, subscribers = EVERYONE) =>
  routeEvent({ ...DOWN, ...event }, subscribers);

test("a cluster's event goes to its tenant with the message, and to operators without it", () => {
  const data = { tenant: 'acme', cluster: 'shop', summary: 'Cluster acme/shop is down' };
  const sent = { type: 'cluster.down', timestamp: '2026-12-01T10:00:00.000Z' };
  const order = { outboxSeq: '1', incident: 'availability', endsIncident: false };
  expect(route({})).toEqual([
    {
      ...order,
      webhookId: 'acme',
      tenantId: 'acme',
      notification: { ...sent, data: { ...data, detail: 'no quorum' } },
    },
    {
      ...order,
      webhookId: 'platform',
      tenantId: 'platform',
      notification: { ...sent, data: { ...data, detail: null } },
    },
  ]);
});

const IN_PLATFORM = { tenantId: 'platform', tenantKind: 'platform' };

test.each<[string, Partial<PublishedEvent>, string[]]>([
  ['a fleet upgrade', { ...IN_PLATFORM, cluster: null, reason: 'FleetUpgradeHalted' }, ['platform']],
  ['a support session', { cluster: null, reason: 'SupportSessionOpened' }, ['acme', 'platform']],
  ['a wait for the tenant', { reason: 'ActionRequired' }, ['acme', 'platform']],
  ['a wait for an operator', { reason: 'OperatorActionRequired' }, ['platform']],
  ['the end of a wait for an operator', { reason: 'OperatorActionResolved' }, ['platform']],
  ["a tenant's token", { cluster: null, reason: 'TokenExpiring' }, ['acme']],
  ["the platform's token", { ...IN_PLATFORM, cluster: null, reason: 'TokenExpiring' }, ['platform']],
  ['a broken backup', { reason: 'BackupBroken' }, ['acme', 'platform']],
  ['an outage during a deletion', { isDeleting: true }, []],
  [
    'a deletion that waits for a person',
    { isDeleting: true, reason: 'ActionRequired' },
    ['acme', 'platform'],
  ],
  [
    'a recovery just before a deletion',
    { isDeleting: true, reason: 'ClusterRecovered' },
    ['acme', 'platform'],
  ],
  ['a standby cluster', { tenantId: 'standby', tenantKind: 'standby' }, []],
  ["the platform's own cluster", IN_PLATFORM, []],
  ["a fleet upgrade's reason in a tenant", { reason: 'FleetUpgradeHalted' }, []],
  ['an unlisted reason', { reason: 'ConfigApplied' }, []],
])('an event about %s is routed by its subject', (_, event, webhooks) => {
  expect(route(event).map(({ webhookId }) => webhookId)).toEqual(webhooks);
});

test('a webhook gets only the types that it lists, and nothing from before its creation', () => {
  const subscribers = [
    subscriber('listed', { tenantId: 'acme', events: ['cluster.down'] }),
    subscriber('other', { tenantId: 'acme', events: ['backup.overdue'] }),
    subscriber('new', { tenantId: 'acme', createdAt: new Date(AT.getTime() + 1) }),
  ];
  expect(route({}, subscribers).map(({ webhookId }) => webhookId)).toEqual(['listed']);
});

test.each([
  ['ClusterUnavailable', ['cluster.down']],
  ['ClusterAtRisk', ['cluster.down', 'cluster.at_risk']],
  ['ClusterUnreachable', ['cluster.down', 'cluster.at_risk']],
  ['ClusterRecovered', ['cluster.recovered']],
  ['NotServing', []],
  ['Available', []],
])('the event %s reaches the subscribers of %j', (reason, reached) => {
  const types = ['cluster.down', 'cluster.at_risk', 'cluster.recovered'] as const;
  const subscribers = types.map((type) => subscriber(type, { tenantId: 'acme', events: [type] }));
  expect(route({ reason }, subscribers).map(({ webhookId }) => webhookId)).toEqual(reached);
});

test.each([
  ['dial 10.5.0.7:50000 or fd00::7', 'dial (address) or (address)'],
  [`a${'😀'.repeat(600)}`, `a${'😀'.repeat(499)}`],
])('a message loses its addresses and is cut at a whole character (%#)', (message, detail) => {
  expect(route({ message })[0]?.notification.data.detail).toBe(detail);
});

test.each(HALTS)('the reason %s, which halts an upgrade, is sent as upgrade.halted', (reason) => {
  expect(route({ reason })[0]?.notification.type).toBe('upgrade.halted');
});

test('every type that a webhook can list has an event', () => {
  expect(new Set(NOTIFICATION_TABLE.map(({ type }) => type))).toEqual(new Set(NOTIFICATION_TYPES));
});

test('the event of a replacement that succeeded is sent as machine.replaced, and that of one that failed is not', () => {
  const outcomes: RemediationOutcome[] = ['Replaced', 'Failed'];
  expect(outcomes.map((outcome) => route({ reason: `Remediation${outcome}` })[0]?.notification.type)).toEqual(
    ['machine.replaced', undefined],
  );
});

test.each([
  ['ClusterCreated', 'cluster.created', 'Cluster acme/shop was created'],
  ['ClusterDeleted', 'cluster.deleted', 'Cluster acme/shop was deleted'],
] as const)('%s reaches only a webhook that lists %s, and none for all types', (reason, type, summary) => {
  const portal = subscriber('portal', { tenantId: 'platform', inPlatform: true, events: [type] });
  const routed = route({ reason, clusterId: 'c-1' }, [...EVERYONE, portal]);
  expect(routed.map(({ webhookId, notification }) => [webhookId, notification.data])).toEqual([
    ['portal', { tenant: 'acme', cluster: 'shop', clusterId: 'c-1', summary, detail: null }],
  ]);
  expect(route({ reason, tenantId: 'standby', tenantKind: 'standby' }, [portal])).toEqual([]);
});

test('every incident that an event opens has an event that ends it without a deletion', () => {
  const rows = NOTIFICATION_TABLE.filter(({ type }) => type !== 'cluster.incident_closed');
  expect(new Set(rows.map(({ ends }) => ends))).toEqual(new Set(rows.map(({ opens }) => opens)));
});

test("a deletion closes each open incident, and an operator's only for operators", () => {
  const earlierReasons = [
    'ClusterRecovered',
    'WorkersLost',
    'ClusterAtRisk',
    'WorkersRecovered',
    'OperatorActionRequired',
  ];
  const routed = route({ reason: 'ClusterDeleted', clusterId: 'c-1', earlierReasons });
  expect(
    routed.map(({ webhookId, notification: { type, data } }) => [webhookId, type, data.incident]),
  ).toEqual([
    ['acme', 'cluster.incident_closed', 'availability'],
    ['platform', 'cluster.incident_closed', 'availability'],
    ['platform', 'cluster.incident_closed', 'operator-action'],
  ]);
});

test("one provider's recovery ends neither another's incident nor its own lack of capacity", () => {
  const incidentOf = (reason: string, topic: string) =>
    route({ ...IN_PLATFORM, cluster: null, reason, topic })[0]?.incident;
  const opened = [
    incidentOf('ProviderOffline', 'a'),
    incidentOf('ProviderOffline', 'b'),
    incidentOf('ProviderLacksCapacity', 'a'),
  ];
  expect(opened.map((one) => one === incidentOf('ProviderOnline', 'a'))).toEqual([true, false, false]);
});

test.each([
  ['drain', 'other words', "A provider's drain halted"],
  ['lost-site', 'other words', 'The recovery of a lost site halted'],
  ['config', 'other words', 'A config rollout halted'],
  ['versions', 'drain the nodes', 'A fleet upgrade halted'],
])('a halted rollout with the topic %s and the message "%s" is sent as "%s"', (topic, message, summary) => {
  const [routed] = route({ ...IN_PLATFORM, cluster: null, reason: 'FleetUpgradeHalted', topic, message });
  expect(routed?.notification.data.summary).toBe(summary);
});

test.each([
  ['drain', 'other words', 'has maintenance planned'],
  ['patch', 'planned maintenance', 'has an upgrade planned'],
])('planned work with the topic %s and the message "%s" is sent as "%s"', (topic, message, summary) => {
  expect(route({ reason: 'UpgradePlanned', topic, message })[0]?.notification.data.summary).toContain(
    summary,
  );
});

test.each([
  ['versions', 'an upgrade'],
  ['patch', 'an upgrade'],
  ['drain', 'planned maintenance'],
  ['conversion', 'planned maintenance'],
])(
  'a cluster that a %s rollout skips was skipped by %s, and only its tenant gets the reason',
  (topic, work) => {
    const summary = `Cluster acme/shop was skipped by ${work}`;
    expect(route({ reason: 'UpgradeSkipped', topic, message: 'no backup' })).toMatchObject([
      {
        webhookId: 'acme',
        notification: { type: 'upgrade.skipped', data: { summary, detail: 'no backup' } },
      },
      { webhookId: 'platform', notification: { type: 'upgrade.skipped', data: { summary, detail: null } } },
    ]);
  },
);
