import { BinaryReader } from '@bufbuild/protobuf/wire';
import { openBox } from '../../platform/sealed-box';

/** Field numbers of `sidero.discovery.client.Affiliate`. */
const NODE_ID = 1;
const HOSTNAME = 3;

export interface AffiliateRecord {
  readonly nodeId?: string;
  readonly hostname?: string;
}

/**
 * Decrypts a machine's record (nonce, AES-256-GCM ciphertext, tag) with the cluster's secret. Anyone with the cluster ID can
 * publish garbage, so an unreadable record is empty, not an error.
 */
export function openAffiliateRecord(data: Uint8Array, secret: string): AffiliateRecord {
  try {
    return decode(openBox(Buffer.from(secret, 'base64'), data, Buffer.alloc(0)));
  } catch {
    return {};
  }
}

function decode(plain: Uint8Array): AffiliateRecord {
  const reader = new BinaryReader(plain);
  const texts = new Map<number, string>();
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (field === NODE_ID || field === HOSTNAME) {
      texts.set(field, reader.string());
    } else {
      reader.skip(wireType);
    }
  }
  const nodeId = texts.get(NODE_ID);
  const hostname = texts.get(HOSTNAME);
  return { ...(nodeId ? { nodeId } : {}), ...(hostname ? { hostname } : {}) };
}
