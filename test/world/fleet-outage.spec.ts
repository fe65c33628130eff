import { LIMIT_MS, outputOf } from './support/simulation-process';

jest.setTimeout(LIMIT_MS);

test('fifty clusters survive a two-hour outage untouched, and the one lost machine is rebuilt after it', () => {
  expect(JSON.parse(outputOf('--fleet-outage'))).toEqual({
    untouched: 49,
    createdInOutage: 0,
    rebuilt: 1,
    ready: 50,
    timesOpened: 1,
    stillOpen: 0,
  });
});
