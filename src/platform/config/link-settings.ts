import { z } from 'zod';
import { port, text } from './setting-types';

const HOST = String.raw`(?:[\w.-]+|\[[0-9a-f:]+\])`;
const LINK_URL = new RegExp(String.raw`^(?:https://${HOST}(?::\d{1,5})?|grpc://${HOST}:\d{1,5})$`, 'i');
const ADDRESS = new RegExp(String.raw`^${HOST}:\d{1,5}$`, 'i');

export const LINK_SETTINGS = {
  LINK_URL: text
    .transform((v) => v?.replace(/\/$/, ''))
    .refine(
      (v) => v === undefined || LINK_URL.test(v),
      'must be https://HOST[:PORT], or grpc://HOST:PORT for plaintext',
    )
    .describe(
      'External URL of `LINK_PORT`, the same for all roles. It turns on [joining by SideroLink](../networking.md). Machines store it, so use a name that you can keep.',
    ),
  LINK_LISTEN_HOST: text.describe('Address that `LINK_PORT` binds to. If empty, `LISTEN_HOST`.'),
  LINK_PORT: port.default(8090).describe('gRPC port on which machines join.'),
  LINK_TLS_CERT: text.describe(
    'PEM certificate chain for `LINK_PORT`. If it comes from a file, a renewal needs no restart. If empty, the port is plaintext.',
  ),
  LINK_TLS_KEY: text.describe('PEM key of `LINK_TLS_CERT`.'),
  LINK_WIREGUARD_PORT: port
    .min(1)
    .default(50180)
    .describe('UDP port of WireGuard, on all addresses of the host.'),
  LINK_WIREGUARD_ADDRESS: text
    .refine((v) => v === undefined || ADDRESS.test(v), 'must be HOST:PORT')
    .describe(
      'External `host:port` of WireGuard. If empty, the host of `LINK_URL` and `LINK_WIREGUARD_PORT`.',
    ),
  LINK_DIALER_PORT: port
    .default(8091)
    .describe('Port on which the link role connects other roles to machines. Keep it internal.'),
  LINK_DIALER_ADDRESS: z
    .string()
    .regex(ADDRESS, 'must be HOST:PORT')
    .default('127.0.0.1:8091')
    .describe('`host:port` at which other roles reach `LINK_DIALER_PORT`.'),
  LINK_REPLICA_HOST: text.describe(
    'Name or address at which the other replicas of the link role reach this one. If empty, the hostname.',
  ),
  LINK_POD_SELECTOR: text.describe(
    "On Kubernetes, the label selector of the link role's pods. The active replica labels the pod at `LINK_REPLICA_HOST` with `quorate.dev/serving=true`, and the others with `false`.",
  ),
};
