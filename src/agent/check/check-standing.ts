import type { CheckStage } from './check-stage';
import { BrokenPromise } from './promises';

const LONG_MS = 24 * 3_600_000;

export async function join(stage: CheckStage): Promise<string> {
  const { service, limits } = stage;
  service.certificateTtlMs = limits.certificateMs;
  const hasCalled = (): boolean => service.heartbeats.length + service.polls + service.inventories.length > 0;
  try {
    await stage.until('a call with a certificate', hasCalled, limits.callMs);
  } catch (error) {
    const refusal = service.refusals.at(-1);
    throw refusal === undefined ? error : new BrokenPromise(refusal);
  } finally {
    service.certificateTtlMs = LONG_MS; // only the first certificate is short-lived
  }
  return 'did';
}

export async function beatTwice(stage: CheckStage): Promise<string> {
  const { service, limits } = stage;
  await stage.until('a second Heartbeat', () => service.heartbeats.length > 1, limits.callMs);
  return 'did';
}

export async function renewCertificate(stage: CheckStage): Promise<string> {
  const { service, limits } = stage;
  await stage.until('RenewCertificate', () => service.renewals > 0, limits.certificateMs);
  return 'did';
}

export async function speakNewer(stage: CheckStage, requestId: string): Promise<string> {
  const { service } = stage;
  service.isNewer = true;
  try {
    stage.remove(requestId);
    await stage.outcome(requestId, 'a report after responses with an unknown field');
  } finally {
    service.isNewer = false;
  }
  return 'did';
}

export async function listAgain(stage: CheckStage): Promise<string> {
  await stage.inventory(2);
  return 'did';
}
