import {
  ProviderServiceService,
  type Machine,
  type ReportInventoryResponse,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { AgentSession } from './agent-session';
import type { CallLimits } from './provider-connection';

/** @param listedAtMs `performance.now()` when the listing began. */
export function reportInventory(
  session: Pick<AgentSession, 'call'>,
  machines: Machine[],
  listedAtMs: number,
  limits: CallLimits,
): Promise<ReportInventoryResponse> {
  const request = {
    machines,
    // A getter, because the message may be sent after a long wait for registration.
    get ageMs(): number {
      return Math.ceil(performance.now() - listedAtMs);
    },
  };
  return session.call(ProviderServiceService.reportInventory, request, limits);
}
