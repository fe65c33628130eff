import { findFatalError, hasFlagError } from './find-fatal-error';

test.each([
  ['2026-01-01T00:00:00Z stderr F Error: unknown flag: --x\n', 'unknown flag: --x'],
  [
    'I0101 starting\nE0101 run.go:72] "command failed" err="listen tcp 10.0.0.7:6443: \\"in use\\""\n',
    'listen tcp (address): "in use"',
  ],
  ['E0101 reflector.go:1] watch failed\n', undefined],
])('extracts the fatal error, if any, from the log %j', (log, expected) => {
  expect(findFatalError(log)).toBe(expected);
});

const FAILED = 'E0101 03:49:38.571172       1 run.go:72] "command failed" err=';

test.each([
  ['Error: unknown flag: --nope', true],
  [`${FAILED}"unrecognized feature gate: NoSuchGate"`, true],
  [`${FAILED}"--max-requests-inflight can not be negative value"`, true],
  [`${FAILED}"enable-admission-plugins plugin \\"Nope\\" is unknown"`, true],
  [`${FAILED}"context deadline exceeded"`, false],
  ['W0101 03:49:38.571172       1 feature_gate.go:352] Setting GA feature gate', false],
])('%s is a flag error: %s', (line, expected) => {
  expect(hasFlagError(`2026-01-01T03:49:38.5735765Z stderr F ${line}\n`)).toBe(expected);
});
