import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { IpFamily } from '../../domain/konnectivity/service-endpoints';
import type { ObjectRef } from '../../domain/manifest/read-manifest';
import { parseResponse, unavailable } from './kubernetes-response';
import type { ObjectApi } from './object-api';

const SERVICE: ObjectRef = { apiVersion: 'v1', kind: 'Service', namespace: 'default', name: 'kubernetes' };
const PATH = '/api/v1/namespaces/default/services/kubernetes';
const Service = z.object({ spec: z.object({ clusterIP: z.string().refine((ip) => isIP(ip) !== 0) }) });

/** A new API server creates the Service just after it has become ready. */
const ATTEMPTS = 15;
const PAUSE_MS = 200;

export async function readServiceFamily(api: ObjectApi): Promise<IpFamily> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const { status, body } = await api.call(SERVICE, { method: 'GET', path: PATH }, [404]);
    if (status !== 404) {
      return isIP(parseResponse(Service, body).spec.clusterIP) === 6 ? 'IPv6' : 'IPv4';
    }
    await sleep(PAUSE_MS);
  }
  throw unavailable('has not created the kubernetes Service yet');
}
