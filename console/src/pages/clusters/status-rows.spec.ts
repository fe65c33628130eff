import { statusRows } from './status-rows';

const HUNG = 'the Talos API is unreachable';
const explain = {
  next: [],
  refused: ['a', 'b'].map((target) => ({
    action: 'Remediate',
    target,
    reason: 'TooManyUnhealthy',
    arithmetic: { unhealthy: 2 },
  })),
  waiting: ['a', 'b'].map((on) => ({
    on,
    cause: 'ReplacementRefused',
    message: `${HUNG}. Fix the network path`,
  })),
  maintenance: { planned: [] },
};

test('four lines about two machines are two rows, and only the machine that the reader runs has advice', () => {
  expect(statusRows(explain, [{ name: 'a', message: HUNG }])).toMatchObject([
    { subject: 'a', kind: 'waiting', texts: [`${HUNG}; the platform runs this machine`] },
    {
      subject: 'b',
      kind: 'blocked',
      texts: ['Replacement is blocked: Too many unhealthy (unhealthy 2)', `${HUNG}. Fix the network path`],
    },
  ]);
});
