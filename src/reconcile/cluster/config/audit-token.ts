import { createHmac } from 'node:crypto';
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';

/** Derived from the etcd CA's key, which only control-plane machines have, and which no rotation or restore changes. */
export const auditTokenOf = ({ certs }: SecretsBundle): string =>
  createHmac('sha256', certs.etcd.key).update('kubernetes audit').digest('hex');
