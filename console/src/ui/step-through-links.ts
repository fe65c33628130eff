import type { KeyboardEvent } from 'react';

const STEPS: Readonly<Record<'row' | 'column', Readonly<Record<string, number>>>> = {
  row: { ArrowLeft: -1, ArrowRight: 1 },
  column: { ArrowUp: -1, ArrowDown: 1 },
};

/** Moves the focus between the links of a navigation with the arrow keys, and wraps around at its ends. */
export function stepThroughLinks(event: KeyboardEvent<HTMLElement>, direction: keyof typeof STEPS): void {
  const step = STEPS[direction][event.key];
  // With Alt or Command, the arrows are the browser's Back and Forward.
  if (step !== undefined && !event.altKey && !event.metaKey) {
    const links = [...event.currentTarget.querySelectorAll('a')];
    event.preventDefault();
    links.at((links.findIndex((link) => link === event.target) + step) % links.length)?.focus();
  }
}
