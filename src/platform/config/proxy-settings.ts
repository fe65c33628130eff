import { isProxyUrl, PROXY_URL_FORM } from '../network/proxy/http-proxy';
import { text } from './setting-types';

export const PROXY_SETTINGS = {
  OUTBOUND_PROXY: text
    .refine((v) => v === undefined || isProxyUrl(v), `must be ${PROXY_URL_FORM}`)
    .describe(
      'The [proxy](../how-to/company-network.md) for identity providers, buckets, webhooks, the Image Factory and the release feed, such as `http://USER:SECRET@proxy.example.com:3128`. Servers ignore `HTTPS_PROXY`.',
    ),
  OUTBOUND_NO_PROXY: text.describe(
    'Comma-separated domains, addresses and CIDRs that bypass `OUTBOUND_PROXY`. Loopback always does.',
  ),
};
