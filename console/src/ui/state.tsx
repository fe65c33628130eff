/** States use text, shape and color together, for accessibility. */
import type { ReactNode } from 'react';
import classes from './state.module.css';
import { displayLabel } from './format';

export type Tone = 'ok' | 'busy' | 'warn' | 'bad' | 'idle';

const TONES: Readonly<Record<string, Tone>> = {
  Ready: 'ok',
  Succeeded: 'ok',
  done: 'ok',
  Done: 'ok',
  True: 'ok',
  Healthy: 'ok',
  Available: 'ok',
  Restoring: 'busy',
  Provisioning: 'busy',
  Upgrading: 'busy',
  Updating: 'busy',
  Scaling: 'busy',
  Running: 'busy',
  running: 'busy',
  Deleting: 'busy',
  Degraded: 'bad',
  Unavailable: 'bad',
  'At risk': 'warn',
  Failed: 'bad',
  failed: 'bad',
  Halted: 'bad',
  Offline: 'bad',
  False: 'bad',
  Paused: 'warn',
  Aborted: 'warn',
};

/** Unknown states are neutral. */
export const toneOf = (state: string): Tone => TONES[state] ?? 'idle';

const SHAPES: Readonly<Record<Tone, ReactNode>> = {
  ok: <path d="M3.6 7.2 6 9.6l4.4-5" />,
  busy: <path d="M7 2.4A4.6 4.6 0 1 1 2.4 7" />,
  warn: <path d="M7 3.4v4.2M7 10.3v.2" />,
  bad: <path d="m4.2 4.2 5.6 5.6m0-5.6L4.2 9.8" />,
  idle: <circle cx="7" cy="7" r="3.2" />,
};

export function Glyph({ tone, size = 14 }: { tone: Tone; size?: number }) {
  return (
    <svg
      className={classes.glyph}
      data-tone={tone}
      viewBox="0 0 14 14"
      width={size}
      height={size}
      aria-hidden
    >
      {SHAPES[tone]}
    </svg>
  );
}

const HEALTH: Readonly<Record<string, Tone>> = {
  Healthy: 'ok',
  Degraded: 'warn',
  Offline: 'bad',
  Draining: 'busy',
  Lost: 'bad',
};

/** Shows the health of an agent, or the state of a provider. */
export const ProviderHealth = ({ health }: { health: string }) => (
  <State state={health === 'Waiting' ? 'Waiting for an agent' : health} tone={HEALTH[health] ?? 'idle'} />
);

/** Takes a state as the API names it, or words. */
export function State({ state, tone = toneOf(displayLabel(state)) }: { state: string; tone?: Tone }) {
  return (
    <span className={classes.state} data-tone={tone}>
      <Glyph tone={tone} />
      {displayLabel(state)}
    </span>
  );
}

export function Tag({ children, tone = 'idle' }: { children: ReactNode; tone?: Tone }) {
  return (
    <span className={classes.tag} data-tone={tone}>
      {children}
    </span>
  );
}
