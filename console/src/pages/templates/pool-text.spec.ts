import { readPoolSize, writePoolSize } from './pool-text';

const pool = (sizing: string): string => `kind: Workers\nmachineClass:\n  name: small\n  ${sizing}\n`;
const RANGE = pool('autoscale:\n    min: 2\n    max: 5');

test('an autoscaled pool reads as its range, and takes its minimum as a fixed size', () => {
  const size = readPoolSize(RANGE, 0);
  expect(size).toEqual({ isAutoscaled: true, size: 2, min: 2, max: 5 });
  expect(size && writePoolSize(RANGE, 0, { ...size, isAutoscaled: false })).toBe(pool('size: 2'));
});

test('a range replaces a fixed size', () => {
  expect(writePoolSize(pool('size: 3'), 0, { isAutoscaled: true, size: 3, min: 2, max: 5 })).toBe(RANGE);
});

test.each([pool('size: unlimited'), 'kind: Workers\nmachines: []\n'])(
  '%j has no size for the form',
  (text) => {
    expect(readPoolSize(text, 0)).toBeUndefined();
  },
);
