import { findFatalError } from './find-fatal-error';

test.each([
  ['2026-01-01T00:00:00Z stderr F Error: unknown flag: --x\n', 'unknown flag: --x'],
  [
    'I0101 starting\nE0101 run.go:72] "command failed" err="listen tcp 10.0.0.7:6443: \\"in use\\""\n',
    'listen tcp (address): "in use"',
  ],
  ['E0101 reflector.go:1] watch failed\n', undefined],
])('%j', (log, expected) => {
  expect(findFatalError(log)).toBe(expected);
});
