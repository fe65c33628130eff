import { status } from '@grpc/grpc-js';
import {
  ProviderServiceService,
  type Machine,
  type ReportInventoryResponse,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { AgentSession } from './agent-session';
import { statusOf, type CallLimits } from './provider-connection';

/** @param listedAtMs `performance.now()` when the listing began. */
export async function reportInventory(
  session: Pick<AgentSession, 'call'>,
  all: Machine[],
  listedAtMs: number,
  limits: CallLimits,
): Promise<ReportInventoryResponse> {
  const send = (machines: Machine[]): Promise<ReportInventoryResponse> => {
    const request = {
      machines,
      // A getter, because the message may be sent after a long wait for registration.
      get ageMs(): number {
        return Math.ceil(performance.now() - listedAtMs);
      },
    };
    return session.call(ProviderServiceService.reportInventory, request, limits);
  };
  try {
    return await send(all);
  } catch (error) {
    // An older server rejects the whole inventory if one machine has no address.
    const addressed = all.filter((one) => one.addresses.length > 0 || one.talosEndpoint !== '');
    if (statusOf(error) !== status.INVALID_ARGUMENT || addressed.length === all.length) {
      throw error;
    }
    return send(addressed);
  }
}
