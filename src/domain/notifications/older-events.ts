/** Up to release 0.7.0, an event had no topic, and only the first words of its message told the kind of its rollout. */
import type { RolloutKind } from '../fleet-upgrades/rollout';

const FIRST_WORDS: readonly (readonly [string, RolloutKind])[] = [
  ['drain ', 'drain'],
  ['planned maintenance', 'drain'],
  ['recovery ', 'lost-site'],
  ['config rollout ', 'config'],
];

export const topicOfOlderEvent = (message: string): RolloutKind | undefined =>
  FIRST_WORDS.find(([words]) => message.startsWith(words))?.[1];
