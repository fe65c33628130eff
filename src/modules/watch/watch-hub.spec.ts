import type { ServerResponse } from 'node:http';
import { PassThrough } from 'node:stream';
import type { Principal } from '../../domain/access/principal';
import { DerivedKeys } from '../../platform/http/derived-keys';
import { Lifecycle } from '../../platform/lifecycle/lifecycle';
import type { Authenticator } from '../access/authenticator';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { ChangeFeed } from './change-feed';
import type { StaleVerdicts } from './stale-verdicts';
import { WatchHub } from './watch-hub';
import type { WatchedObjects } from './watched-kinds';

/** A database that never answers, so that watches stay at their starting position. */
class BusyDatabase extends TenantUnitOfWork {
  run(): Promise<never> {
    return new Promise(() => undefined);
  }

  reader(): never {
    throw new Error('watches read in transactions');
  }
}

describe(WatchHub.name, () => {
  it('the watch limit applies per tenant, across all of its tokens', async () => {
    const hub = new WatchHub(
      new BusyDatabase(),
      {} as ChangeFeed,
      { subscribe: () => () => undefined },
      {} as WatchedObjects,
      {} as StaleVerdicts,
      {} as Authenticator,
      new DerivedKeys('0'.repeat(64)),
      new Lifecycle(),
    );
    const watch = async (tenantId: string, tokenId: string): Promise<void> => {
      const serve = await hub.admit({
        principal: { tenantId, tokenId, role: 'viewer' } as Principal,
        tenant: { id: tenantId, name: tenantId },
        requestId: 'r',
        kinds: ['Cluster'],
        begin: 'all',
        sinceSeconds: 0,
        credential: undefined,
        lastEventId: undefined,
      });
      void serve(new PassThrough() as unknown as ServerResponse);
    };
    for (let at = 0; at < 2000; at += 1) {
      await watch('greedy', `token-${at % 100}`);
    }
    await expect(watch('greedy', 'another')).rejects.toMatchObject({ code: 'WATCH_LIMIT' });
    await expect(watch('modest', 'first')).resolves.toBeUndefined();
  });
});
