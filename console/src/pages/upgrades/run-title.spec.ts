import { titleOfRun } from './run-title';

test.each<[Parameters<typeof titleOfRun>[0], string]>([
  [['talos', 'kubernetes'], 'Talos and Kubernetes upgrade'],
  [['kubernetes', 'config'], 'Kubernetes upgrade'],
  [['config'], 'Config rollout'],
  [['size'], 'Resize'],
  [[], 'Rollout'],
])('a rollout with the changes %j is a %s', (changes, title) => {
  expect(titleOfRun(changes)).toBe(title);
});
