/** Decides when operators are told that a platform provider is offline, lacks capacity or has recovered. */
import { formatTime } from '../shared/format-time';
import { MINUTE_MS, SECOND_MS } from '../shared/units';
import { evaluateHeartbeat } from './evaluate-heartbeat';
import type { EventDraft } from '../shared/event-draft';

export const PROVIDER_EVENTS = {
  offline: 'ProviderOffline',
  lacksCapacity: 'ProviderLacksCapacity',
  online: 'ProviderOnline',
  hasCapacity: 'ProviderHasCapacity',
} as const;

export interface ProviderAlert {
  /** When the fault was first seen, in ISO 8601. */
  readonly since: string;
  /** Operators have been told. */
  readonly isSent?: true;
}

/** Stored as `providers.alerts`. */
export interface ProviderAlerts {
  readonly offline?: ProviderAlert | undefined;
  readonly capacity?: ProviderAlert | undefined;
}

export interface AlertedProvider {
  readonly name: string;
  readonly isLost: boolean;
  readonly lastHeartbeatAt: Date | null;
  /** Undefined while its report is outdated, which neither raises nor ends an alert. */
  readonly capacityWarnings: readonly string[] | undefined;
  readonly alerts: ProviderAlerts;
}

/** After an outage of Quorate every heartbeat is old, so agents get this long to reconnect. */
const OFFLINE_AFTER_MS = 90 * SECOND_MS;
/** A move or a roll needs extra room for a moment. */
const LACKING_AFTER_MS = 2 * MINUTE_MS;

interface Check {
  /** Undefined if that is not known. */
  readonly isFailing: boolean | undefined;
  readonly isDue: (failingMs: number) => boolean;
  readonly raised: Omit<EventDraft, 'type'>;
  readonly ended: Omit<EventDraft, 'type'>;
}

function advance(
  alert: ProviderAlert | undefined,
  { isFailing, isDue, raised, ended }: Check,
  now: Date,
): [ProviderAlert | undefined, ...EventDraft[]] {
  if (alert?.isSent === true) {
    return isFailing === false ? [undefined, { type: 'Normal', ...ended }] : [alert];
  }
  if (isFailing !== true) {
    return [undefined];
  }
  // A clock that was set back must not delay the alert.
  const since =
    alert !== undefined && Date.parse(alert.since) <= now.getTime() ? alert.since : now.toISOString();
  return isDue(now.getTime() - Date.parse(since))
    ? [
        { since, isSent: true },
        { type: 'Warning', ...raised },
      ]
    : [{ since }];
}

/** A provider that was declared lost, or whose agent has never called, raises nothing. */
export function planProviderAlerts(
  { name, isLost, lastHeartbeatAt, capacityWarnings, alerts }: AlertedProvider,
  now: Date,
): { readonly alerts: ProviderAlerts; readonly events: readonly EventDraft[] } {
  if (isLost || lastHeartbeatAt === null) {
    return { alerts, events: [] };
  }
  const health = evaluateHeartbeat(lastHeartbeatAt, now);
  const silence = `provider ${name} has sent no heartbeat since ${formatTime(lastHeartbeatAt)}`;
  const heartbeat: Check = {
    isFailing: health !== 'Healthy',
    isDue: (failingMs) => health === 'Offline' && failingMs >= OFFLINE_AFTER_MS,
    raised: { reason: PROVIDER_EVENTS.offline, message: `${silence}, so it creates and repairs no machine` },
    ended: { reason: PROVIDER_EVENTS.online, message: `provider ${name} sends heartbeats again` },
  };
  const room: Check = {
    isFailing: capacityWarnings && capacityWarnings.length > 0,
    isDue: (failingMs) => failingMs >= LACKING_AFTER_MS,
    raised: {
      reason: PROVIDER_EVENTS.lacksCapacity,
      message: [`provider ${name} lacks capacity.`, ...(capacityWarnings ?? [])].join(' '),
    },
    ended: { reason: PROVIDER_EVENTS.hasCapacity, message: `provider ${name} has enough capacity again` },
  };
  const [offline, ...ofHeartbeat] = advance(alerts.offline, heartbeat, now);
  const [capacity, ...ofRoom] = advance(alerts.capacity, room, now);
  return {
    alerts: { ...(offline && { offline }), ...(capacity && { capacity }) },
    events: [...ofHeartbeat, ...ofRoom],
  };
}
