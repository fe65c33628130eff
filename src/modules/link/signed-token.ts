/** Join tokens that a provider signs itself, in the format of Omni's client. See JoinSigning in provider.proto. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../../platform/plumbing/parse-json';

const PREFIX = 'v2:';
const PROVIDER = 'omni.sidero.dev/infra-provider-id';
const REQUEST = 'omni.sidero.dev/machine-request';

/** Neither value has a character that Go's JSON encoder escapes, so `JSON.stringify` gives the bytes that were signed. */
const Token = z.object({
  extra_data: z.strictObject({ [PROVIDER]: z.guid(), [REQUEST]: z.string().regex(/^[a-z0-9-]{1,63}$/) }),
  signature: z.base64().length(44),
});

export interface SignedToken {
  readonly providerId: string;
  readonly requestName: string;
  readonly isSignedWith: (secret: string) => boolean;
}

/** Returns undefined for any other text. */
export function readSignedToken(token = ''): SignedToken | undefined {
  const json = token.startsWith(PREFIX) ? Buffer.from(token.slice(PREFIX.length), 'base64').toString() : '';
  const { data } = Token.safeParse(parseJson(json));
  if (data === undefined) {
    return undefined;
  }
  const { [PROVIDER]: providerId, [REQUEST]: requestName } = data.extra_data;
  const signed = JSON.stringify({ [PROVIDER]: providerId, [REQUEST]: requestName });
  return {
    providerId,
    requestName,
    isSignedWith: (secret) =>
      timingSafeEqual(
        Buffer.from(createHmac('sha256', secret).update(signed).digest('base64')),
        Buffer.from(data.signature),
      ),
  };
}
