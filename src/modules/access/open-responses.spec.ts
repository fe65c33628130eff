import type { ServerResponse } from 'node:http';
import { PassThrough } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import type { Authenticator } from './authenticator';
import { ACCESS_ENDED, OpenResponses, type Caller } from './open-responses';

/** What the lookup of each secret or token ID gives. Any other is its own token ID. */
const answers = new Map<string, string | DomainError>();
let lookups: string[];
let responses: OpenResponses;

function lookUp(key: string): Promise<{ tokenId: string }> {
  lookups.push(key);
  const answer = answers.get(key) ?? key;
  return typeof answer === 'string' ? Promise.resolve({ tokenId: answer }) : Promise.reject(answer);
}

function stream(caller: Caller): ServerResponse {
  const response = Object.assign(new PassThrough(), { headersSent: true }) as unknown as ServerResponse;
  responses.track(response, caller);
  return response;
}

beforeEach(() => {
  jest.useFakeTimers();
  answers.clear();
  lookups = [];
  responses = new OpenResponses({ authenticate: lookUp, confirm: lookUp } as unknown as Authenticator);
});
afterEach(() => jest.useRealTimers());

test('the streams of a revoked, demoted or linked caller close within five seconds, and no others do', async () => {
  const streams = {
    revoked: stream({ tokenId: 'revoked', credential: 'revoked' }),
    demoted: stream({ tokenId: 'demoted', credential: 'demoted' }),
    link: stream({ tokenId: 'link', secretId: 's' }),
    valid: stream({ tokenId: 'valid', credential: 'valid' }),
    inOutage: stream({ tokenId: 'in-outage', credential: 'in-outage' }),
  };
  let wasOpenWhenTold = false;
  streams.revoked.once(ACCESS_ENDED, () => (wasOpenWhenTold = !streams.revoked.destroyed));
  answers.set('revoked', new DomainError('unauthenticated', 'TOKEN_INVALID', ''));
  answers.set('link', new DomainError('unauthenticated', 'TOKEN_INVALID', ''));
  answers.set('demoted', 'a new ID');
  answers.set('in-outage', new DomainError('unavailable', 'DATABASE_UNCHECKED', ''));

  await jest.advanceTimersByTimeAsync(4_999);

  const open = Object.entries(streams).filter(([, one]) => !one.destroyed);
  expect(open.map(([name]) => name)).toEqual(['valid', 'inOutage']);
  expect(wasOpenWhenTold).toBe(true);
});

test("one caller's streams share a lookup, and a closed stream needs none", async () => {
  Array.from({ length: 20 }, () => stream({ tokenId: 'busy', credential: 'busy' }));
  stream({ tokenId: 'gone', credential: 'gone' }).emit('close');

  await jest.advanceTimersByTimeAsync(2_000);

  expect(lookups).toEqual(['busy']);
});
