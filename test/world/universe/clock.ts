/**
 * Virtual time. Each event has a time and an actor. A dead actor's events are dropped, and a suspended one's are delayed.
 * During a run it replaces `Date`, `setTimeout` and `setInterval`.
 */

/** A process, or the environment. */
export interface Actor {
  readonly name: string;
  isAlive: boolean;
  frozenUntil: number;
}

export const NATURE: Actor = { name: 'nature', isAlive: true, frozenUntil: 0 };

interface Event {
  at: number;
  readonly turn: number;
  readonly actor: Actor;
  readonly work: () => void;
  isOff: boolean;
}

const real = { Date, setTimeout, setInterval, clearTimeout, clearInterval, setImmediate };

export class Clock {
  /** The actor of the running event, which owns any events that it schedules. */
  actor = NATURE;
  private readonly events: Event[] = [];
  private turns = 0;

  constructor(public now: number) {}

  after(ms: number, work: () => void, actor = this.actor): Event {
    const event = { at: this.now + Math.max(0, ms), turn: (this.turns += 1), actor, work, isOff: false };
    this.push(event);
    return event;
  }

  /** Runs events until it is over; `onEvent` is called after each. */
  async run(end: number, onEvent: () => void, isOver: () => boolean): Promise<void> {
    for (;;) {
      const event = this.events[0];
      if (event === undefined || event.at > end || isOver()) {
        this.now = event === undefined || event.at > end ? end : this.now;
        return;
      }
      this.shift();
      if (event.isOff || !event.actor.isAlive) {
        continue;
      }
      if (event.actor.frozenUntil > event.at) {
        this.push(Object.assign(event, { at: event.actor.frozenUntil }));
        continue;
      }
      this.now = event.at;
      this.actor = event.actor;
      event.work();
      // All promises that this event can settle are settled before the next one.
      await new Promise<void>((resolve) => real.setImmediate(resolve));
      onEvent();
    }
  }

  /** Lets time pass without events, as if every actor were suspended. */
  skip(ms: number): void {
    this.now += ms;
    for (const event of this.events) {
      event.at += ms;
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** @returns a function that restores real time. */
  rule(): () => void {
    const wait = (work: () => void, ms = 0): Event => this.after(ms, work);
    const repeat = (work: () => void, ms: number): { isOff: boolean } => {
      const timer = { isOff: false };
      const next = (): void =>
        void this.after(ms, () => {
          if (!timer.isOff) {
            work();
            next();
          }
        });
      next();
      return timer;
    };
    const stop = (timer: { isOff: boolean } | undefined): void => {
      if (timer !== undefined) {
        timer.isOff = true;
      }
    };
    const read = (): number => this.now;
    const virtual = new Proxy(real.Date, {
      construct: (target, given) => Reflect.construct(target, given.length > 0 ? given : [read()]) as Date,
      get: (target, name) => (name === 'now' ? read : (Reflect.get(target, name) as unknown)),
    });
    const timers = { setTimeout: wait, setInterval: repeat, clearTimeout: stop, clearInterval: stop };
    Object.assign(globalThis, { Date: virtual, ...timers });
    return () => void Object.assign(globalThis, real);
  }

  private push(event: Event): void {
    const { events } = this;
    let index = events.push(event) - 1;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (isBefore(events[parent]!, event)) {
        break;
      }
      events[index] = events[parent]!;
      index = parent;
    }
    events[index] = event;
  }

  private shift(): void {
    const { events } = this;
    const last = events.pop()!;
    if (events.length === 0) {
      return;
    }
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child + 1 < events.length && isBefore(events[child + 1]!, events[child]!)) {
        child += 1;
      }
      if (child >= events.length || isBefore(last, events[child]!)) {
        break;
      }
      events[index] = events[child]!;
      index = child;
    }
    events[index] = last;
  }
}

const isBefore = (a: Event, b: Event): boolean => a.at < b.at || (a.at === b.at && a.turn < b.turn);
