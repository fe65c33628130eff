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
