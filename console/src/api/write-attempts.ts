/** Makes an action take effect once, however often it is clicked or tried again. */
import { ApiProblem } from './problem';

interface Sent {
  /** The request's URL and body. */
  readonly text: string;
  readonly key: string;
}

const sent = new WeakMap<Request, Sent>();
/** The POST whose outcome a problem leaves open. */
const unanswered = new WeakMap<Error, Sent>();
/** The requests that running actions are about to send again. */
const repeated = new Set<Sent>();

/** Previews are sent as POST, and change nothing. */
export function isWrite({ method, url }: Request): boolean {
  const { pathname, searchParams } = new URL(url);
  return (
    method !== 'GET' && searchParams.get('dryRun') !== 'true' && !/:(preview|plan|inspect)$/.test(pathname)
  );
}

/** `crypto.randomUUID` needs HTTPS. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** Gives a POST a new idempotency key, unless it repeats one whose outcome is open. */
export async function addIdempotencyKey(request: Request): Promise<void> {
  // The server ignores the key of a request that needs no sign-in.
  if (request.method !== 'POST' || !isWrite(request) || request.url.endsWith('/invitations:accept')) {
    return;
  }
  const text = `${request.url} ${await request.clone().text()}`;
  const one = [...repeated].find((earlier) => earlier.text === text) ?? { text, key: newKey() };
  sent.set(request, one);
  request.headers.set('Idempotency-Key', one.key);
}

/** The server refuses with these before it does anything, although their status is 503. */
const REFUSALS = ['PLATFORM_FROZEN', 'SERVERS_UPGRADING'];

const leavesOpen = ({ status, problem: { code } }: ApiProblem): boolean =>
  code === 'IDEMPOTENCY_IN_PROGRESS' || status === 0 || (status >= 500 && !REFUSALS.includes(code));

/** Says in a write's problem whether it may have taken effect. Only a refusal proves that it has not. */
export function noteDoubt(problem: ApiProblem, request: Request): void {
  if (!isWrite(request) || !leavesOpen(problem)) {
    return;
  }
  const one = sent.get(request);
  problem.doubt = request.method === 'POST' && one === undefined ? 'unguarded' : 'once';
  if (one !== undefined) {
    unanswered.set(problem, one);
  }
}

const dismissed = new WeakSet<Error>();

/** The user has closed this failure. The next click is a new action, which must not get the old one's answer. */
export function giveUp(error: Error | null): void {
  if (error !== null) {
    dismissed.add(error);
  }
}

/** The attempts at one action, such as those of one button or form. */
export class Attempts {
  private failures: Error[] = [];
  private readonly open = new Map<string | undefined, Promise<unknown>>();

  /** While an attempt with the same input is open, another one sends nothing, and gets the first one's result. */
  run<V, T>(act: (input: V) => Promise<T>, input: V): Promise<T> {
    const text = JSON.stringify(input) as string | undefined;
    const attempt = this.open.get(text) ?? this.send(act, input).finally(() => this.open.delete(text));
    this.open.set(text, attempt);
    return attempt as Promise<T>;
  }

  private async send<V, T>(act: (input: V) => Promise<T>, input: V): Promise<T> {
    if (this.failures.some((failure) => dismissed.has(failure))) {
      this.failures = [];
    }
    const earlier = this.failures.flatMap((failure) => unanswered.get(failure) ?? []);
    earlier.forEach((one) => repeated.add(one));
    try {
      const result = await act(input);
      this.failures = [];
      return result;
    } catch (error) {
      if (error instanceof ApiProblem) {
        this.failures.push(error);
      }
      throw error;
    } finally {
      earlier.forEach((one) => repeated.delete(one));
    }
  }
}
