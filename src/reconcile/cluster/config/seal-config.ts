/** Encrypts a machine config for storage. The key is derived from the cluster's secrets and is destroyed with them. */
import { hkdfSync } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import { openBox, sealBox } from '../../../platform/sealed-box';

/** The encryption key derives from the etcd CA key, which is never rotated and never sent to workers. */
const keyOf = ({ certs }: SecretsBundle): Buffer =>
  Buffer.from(hkdfSync('sha256', certs.etcd.key, '', 'quorate/previous-config/1', 32));

export const sealConfig = (text: string, secrets: SecretsBundle, machineId: string): string =>
  sealBox(keyOf(secrets), gzipSync(text), Buffer.from(machineId)).toString('base64');

export const openConfig = (sealed: string, secrets: SecretsBundle, machineId: string): string =>
  gunzipSync(openBox(keyOf(secrets), Buffer.from(sealed, 'base64'), Buffer.from(machineId))).toString();
