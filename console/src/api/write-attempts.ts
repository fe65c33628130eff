/** Makes an action take effect once, however often it is clicked or tried again. */

/** The idempotency keys of the action that is running, by request. */
let running: Map<string, string> | undefined;

export const isActing = (): boolean => running !== undefined;

/** `crypto.randomUUID` needs HTTPS. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** The key for a POST of the running action. The same request gets the same key until the action has succeeded. */
export async function idempotencyKeyOf(request: Request): Promise<string | undefined> {
  const keys = running;
  if (keys === undefined) {
    return undefined;
  }
  const text = `${request.url} ${await request.clone().text()}`;
  const key = keys.get(text) ?? newKey();
  keys.set(text, key);
  return key;
}

/** The attempts at one action, such as those of one button or form. */
export class Attempts {
  private readonly keys = new Map<string, string>();
  private readonly open = new Map<string | undefined, Promise<unknown>>();

  /** While an attempt with the same input is open, another one sends nothing, and gets the first one's result. */
  run<V, T>(act: (input: V) => Promise<T>, input: V): Promise<T> {
    const text = JSON.stringify(input) as string | undefined;
    const attempt = this.open.get(text) ?? this.send(act, input).finally(() => this.open.delete(text));
    this.open.set(text, attempt);
    return attempt as Promise<T>;
  }

  private async send<V, T>(act: (input: V) => Promise<T>, input: V): Promise<T> {
    running = this.keys;
    try {
      const result = await act(input);
      this.keys.clear();
      return result;
    } finally {
      if (running === this.keys) {
        running = undefined;
      }
    }
  }
}
