import { living } from '../../../../test/support/a-running-control-plane';
import { planCluster } from '../plan-cluster';

test.each([
  [{ lacksCapacity: true } as const, true],
  [{}, false],
])(
  'with a failed request of the kind %j, a resize says that the provider has no room: %s',
  (kind, isNamed) => {
    const given = living(3, 'a').request('b', { phase: 'Failed', neverClaimed: false, ...kind });
    const { explain, stuck } = planCluster(given.build());
    const messages = [explain.waiting.find(({ on }) => on === 'b'), stuck.find(({ name }) => name === 'b')];
    expect(messages.map((one) => one?.message.includes('has no room'))).toEqual([isNamed, isNamed]);
  },
);

const CONTACT = "Wait, or contact the provider's operator.";

test.each([
  [{ phase: 'Failed' }, 'failed and will try again', CONTACT],
  [{ phase: 'Pending' }, 'is slow', CONTACT],
  [{ providerHealth: 'Offline' }, 'is offline', 'Provisioning resumes when the provider reconnects.'],
] as const)(
  'a stuck request with %j says that the provider %s, and advises: %s',
  (request, state, action) => {
    const { stuck } = planCluster(living(3, 'a').request('b', request).build());
    expect(stuck.find(({ name }) => name === 'b')).toMatchObject({
      message: `the provider ${state}; waiting to create the machine`,
      action,
    });
  },
);
