import type { ServiceAddress } from '../../generated/proto/quorate/provider/v1/provider';
import type { CheckStage } from './check-stage';
import { BrokenPromise } from './promises';

const nameOf = ({ address, clusterId }: ServiceAddress): string => `${address} for cluster ${clusterId}`;

const describe = (addresses: readonly ServiceAddress[]): string =>
  [...new Set(addresses.map(nameOf))].sort().join(', ') || 'no address';

/** It trusts the agent's report of its firewalls, and sends no packet. */
export async function followsAssignments(stage: CheckStage, clusterId: string): Promise<string> {
  const { addresses } = stage.service;
  const awaitHeld = async (): Promise<ServiceAddress[]> => {
    const what = `SyncServiceAddresses with held, at revision ${addresses.revision}`;
    await stage.until(what, () => addresses.report !== undefined, stage.limits.callMs);
    return addresses.report?.held?.items ?? [];
  };
  const expectAfter = async (
    change: string,
    assigned: ServiceAddress[] | undefined,
    wanted: ServiceAddress[],
  ): Promise<void> => {
    addresses.assign(assigned);
    const held = describe(await awaitHeld());
    if (held !== describe(wanted)) {
      throw new BrokenPromise(`after ${change}: expected ${describe(wanted)}, got ${held}`);
    }
  };
  const before = await awaitHeld();
  const address = addresses.report?.lastAddress ?? '';
  if (before.some((one) => one.address === address)) {
    throw new BrokenPromise(
      `the range's last address ${address} is in use; give the check a range of its own`,
    );
  }
  const withOwn = [...before, { address, clusterId }];
  try {
    await expectAfter('an assignment', withOwn, withOwn);
    await expectAfter('an answer without a list', undefined, withOwn);
    await expectAfter('a release', before, before);
  } finally {
    addresses.assign(undefined);
  }
  return `${address} was assigned, kept and released`;
}
