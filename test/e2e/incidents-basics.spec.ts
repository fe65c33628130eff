/** The quick test of an incident. incidents.spec.ts has the others. */
import { fault, followWayOut, goThrough, isFresh, startPay, strike } from './support/incident-fixture';

startPay();

test('with one machine hung, every surface says at-risk, a client agrees, and the advice is accepted', () =>
  goThrough({
    begin: () => strike(isFresh, 1, fault('hang')),
    verdict: {
      status: 'at-risk',
      actor: 'platform',
      action: null,
      message: expect.stringContaining('1 of 3'),
    },
    serves: true,
    notified: [/^at_risk$/, /^at_risk recovered$/],
    act: () => followWayOut('power-cycle'),
  }));
