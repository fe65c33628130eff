import { z } from 'zod';
import { fetchThrough } from '../../../platform/network/proxy/fetch-through';
import type { HttpProxy } from '../../../platform/network/proxy/http-proxy';
import { messageOf } from '../../sdk/provider-connection';

const TIMEOUT_MS = 15_000;
const Registered = z.object({ id: z.string().regex(/^[0-9a-f]{64}$/) });

/** Registers a provider's schematic with the Image Factory, and returns its ID. */
export async function registerSchematic(
  imageFactory: string,
  schematic: string,
  proxy?: HttpProxy,
): Promise<string> {
  if (schematic.includes('jointoken=')) {
    throw new Error(
      'this provider puts one join token into a shared image, but Quorate needs a token for each machine',
    );
  }
  try {
    const response = await fetchThrough(proxy, `${imageFactory.replace(/\/+$/, '')}/schematics`, {
      method: 'POST',
      body: schematic,
      redirect: 'error',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const body: unknown = await response.json().catch(() => undefined);
    const { data } = Registered.safeParse(body);
    if (!response.ok || data === undefined) {
      throw new Error(`HTTP ${response.status} without a schematic ID`);
    }
    return data.id;
  } catch (cause) {
    throw new Error(`IMAGE_FACTORY_URL did not register the schematic: ${messageOf(cause)}`, { cause });
  }
}
