import type { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import type { Call, ResponseOf } from '../../platform/http/route';
import { presentDryRun } from '../clusters/dry-run.schemas';
import { invocationOf } from '../../platform/http/invocation-of';
import { StartFleetUpgrade } from './fleet-upgrade.command';
import { PreviewFleetUpgrade } from './fleet-upgrade.query';
import type { FleetUpgradeRequest } from './fleet-upgrade.repository';
import { presentFleetUpgrade, type startFleetUpgrade } from './fleet-upgrades.schemas';

export type Started = HttpResponse<ResponseOf<typeof startFleetUpgrade>>;

/** Answers a route that starts an operator's rollout. With `dryRun`, it only previews it. */
export async function startOrPreview(
  commands: CommandBus,
  queries: QueryBus,
  call: Omit<Call<typeof startFleetUpgrade>, 'body' | 'params'>,
  input: FleetUpgradeRequest,
): Promise<Started> {
  if (call.query.dryRun === 'true') {
    const { consequences, ...details } = await queries.execute(
      new PreviewFleetUpgrade(call.tenant.id, input),
    );
    return new HttpResponse({ ...presentDryRun(consequences), ...details }, { status: 200 });
  }
  const upgrade = await commands.execute(new StartFleetUpgrade(invocationOf(call), input));
  return new HttpResponse(presentFleetUpgrade(upgrade), {});
}
