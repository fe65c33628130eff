import { ApiProblem, unreachable } from './problem';
import { addIdempotencyKey, Attempts, giveUp, noteDoubt } from './write-attempts';

const answered = (status: number, code: string): ApiProblem =>
  new ApiProblem({ title: '', help: '', status, code });

let keys: (string | null)[];
beforeEach(() => {
  keys = [];
});
/** For each request, the first one that had its key. */
const firstUses = (): number[] => keys.map((key) => keys.indexOf(key));

/** Does what the API client does with a POST. */
async function post(path: string, problem?: ApiProblem): Promise<void> {
  const request = new Request(`http://127.0.0.1/${path}`, { method: 'POST', body: '{}' });
  await addIdempotencyKey(request);
  keys.push(request.headers.get('Idempotency-Key'));
  if (problem !== undefined) {
    noteDoubt(problem, request);
    throw problem;
  }
}

const click = (attempts: Attempts, path: string, problem?: ApiProblem): Promise<void> =>
  attempts.run(() => post(path, problem), path).catch(() => undefined);

test('a second click while the first is open sends nothing, and gets the same result', async () => {
  const attempts = new Attempts();
  const sent: string[] = [];
  const act = async (name: string): Promise<number> => Promise.resolve(sent.push(name));
  const results = await Promise.all(['a', 'a', 'b'].map((name) => attempts.run(act, name)));
  expect([results, await attempts.run(act, 'a')]).toEqual([[1, 1, 2], 3]);
});

test('a retry has the key of the attempt that failed, also after a refusal, and any other request has a new one', async () => {
  const attempts = new Attempts();
  await click(attempts, 'one', unreachable());
  await click(attempts, 'two', unreachable());
  await click(attempts, 'one', answered(429, 'RATE_LIMITED'));
  await click(attempts, 'one');
  await click(attempts, 'one');
  expect(firstUses()).toEqual([0, 1, 0, 0, 4]);
});

test('an action that sends one request again and again, as a cluster check does, has a new key each time', async () => {
  await new Attempts().run(() => post('c1:advance').then(() => post('c1:advance')), undefined);
  expect(firstUses()).toEqual([0, 1]);
});

test('a retry keeps its key although another action has run meanwhile', async () => {
  const attempts = new Attempts();
  await click(attempts, 'one', unreachable());
  await attempts.run(() => click(new Attempts(), 'other').then(() => post('one')), undefined);
  expect(firstUses()).toEqual([0, 1, 0]);
});

test('a click after the failure was dismissed is a new action', async () => {
  const attempts = new Attempts();
  const last = unreachable();
  await click(attempts, 'one', unreachable());
  await click(attempts, 'one', last);
  giveUp(last);
  await click(attempts, 'one');
  expect(firstUses()).toEqual([0, 0, 2]);
});

test.each([
  ['tokens', 502, 'NOT_FROM_QUORATE', 'once'],
  ['tokens', 409, 'IDEMPOTENCY_IN_PROGRESS', 'once'],
  ['tokens', 503, 'PLATFORM_FROZEN', undefined],
  ['tokens', 403, 'FORBIDDEN', undefined],
  ['invitations:accept', 500, 'INTERNAL', 'unguarded'],
  ['templates:preview', 500, 'INTERNAL', undefined],
  ['shop:scale?dryRun=true', 500, 'INTERNAL', undefined],
])('POST %s with the answer %i %s leaves the doubt %s', async (path, status, code, doubt) => {
  const problem = answered(status, code);
  await click(new Attempts(), path, problem);
  expect(problem.doubt).toBe(doubt);
});
