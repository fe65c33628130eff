import { later, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { step } from '../../../domain/planner/model/cluster-step';
import type { CredentialRecord, Renewals } from '../../../domain/rotation/credential-record';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';

type Attempt = readonly [turnsLeft: number, renewals: Renewals, trouble?: 'denied' | 'restored'];

/** Makes the attempts of a rotation, ends it, and returns its result. */
async function resultAfter(...attempts: readonly Attempt[]): Promise<string | undefined> {
  let credentials: CredentialRecord = {};
  let bootstrappedAt = T0;
  const scope = { trustdToken: false, discoveryIdentity: false };
  const rowsAt = (turnsLeft: number) =>
    clusterRows({
      cluster: {
        credentials,
        bootstrappedAt,
        caRotation: { by: 'ada', at: T0, reason: '', scope, turnsLeft },
      },
      machines: [aMachineRow('a')],
    });
  const tools = (isDenied: boolean) =>
    stepTools({
      kubernetes: {
        syncNodeCredentials: () =>
          isDenied
            ? Promise.reject(new DomainError('refused', 'KUBERNETES_REFUSED', 'denied'))
            : Promise.resolve(),
      },
      store: {
        recordCredentials: async (_lease, change) => void (credentials = change),
        endCaRotation: async (_lease, _cluster, rotationResult) => void (credentials = { rotationResult }),
      },
    });
  for (const [turnsLeft, renewals, trouble] of attempts) {
    bootstrappedAt = trouble === 'restored' ? later(1) : bootstrappedAt;
    const sync = step('SyncNodeCredentials', 'c', '', { viaMachineId: 'a', renewals });
    await executeStep(tools(trouble === 'denied'), sync, rowsAt(turnsLeft), {} as Lease);
  }
  await executeStep(tools(false), step('EndCaRotation', 'c', '', {}), rowsAt(0), {} as Lease);
  return credentials.rotationResult;
}

const END: Attempt = [0, 'allowed'];

test.each<[string, Attempt[], boolean]>([
  ['nothing failed', [[2, 'blocked'], END], false],
  ['a failure ended before the switch', [[2, 'blocked', 'denied'], [2, 'blocked'], END], false],
  [
    'a failure lasted into the switch',
    [[2, 'blocked', 'denied'], [1, 'blocked'], [0, 'allowed', 'denied'], END],
    true,
  ],
  ['a restore came during the switch', [[2, 'blocked'], [1, 'blocked', 'restored'], END], true],
  ['only the rotation before had a failure', [[2, 'blocked', 'denied'], END, [2, 'blocked'], END], false],
])(
  'the result asks for another rotation only if old credentials had a chance: %s',
  async (_what, attempts, isAsked) => {
    const result = await resultAfter(...attempts);
    expect(result).toContain('Kept the trustd token, because Talos before 1.14 needs a reboot');
    expect(result?.includes('Rotate again')).toBe(isAsked);
  },
);
