import { createHash, randomBytes } from 'node:crypto';
import { DomainError } from '../../domain/shared/errors';
import { BOX_OVERHEAD, openBox, sealBox } from '../../platform/sealed-box';

const FORMAT = 1;
const KEY_BYTES = 32;
const WRAPPED_KEY_BYTES = KEY_BYTES + BOX_OVERHEAD;

export class WrappingKey {
  /** Identifies the key that wrapped a secret, without revealing it. */
  readonly id: string;

  constructor(private readonly key: Uint8Array) {
    if (key.length !== KEY_BYTES) {
      throw new Error(`a wrapping key must be ${KEY_BYTES} bytes`);
    }
    this.id = createHash('sha256').update('quorate key id').update(key).digest('hex').slice(0, 16);
  }

  /**
   * AES-256-GCM under a random data key, which is itself wrapped. Bound to its row: an envelope that is copied into
   * another row does not open.
   */
  seal(rowId: string, plain: Uint8Array): Buffer {
    const dataKey = randomBytes(KEY_BYTES);
    const wrapped = sealBox(this.key, dataKey, this.context('key', rowId));
    const body = sealBox(dataKey, plain, this.context('data', rowId));
    dataKey.fill(0);
    return Buffer.concat([Buffer.of(FORMAT), wrapped, body]);
  }

  /** @throws DomainError `refused` SECRET_UNREADABLE when key, row or content do not belong together. */
  open(rowId: string, keyId: string, envelope: Uint8Array): Buffer {
    if (keyId !== this.id) {
      throw unreadable(`it was encrypted with key ${keyId}, but this process has ${this.id}`);
    }
    if (envelope[0] !== FORMAT || envelope.length < 1 + WRAPPED_KEY_BYTES + BOX_OVERHEAD) {
      throw unreadable('unknown format');
    }
    try {
      const dataKey = openBox(
        this.key,
        envelope.subarray(1, 1 + WRAPPED_KEY_BYTES),
        this.context('key', rowId),
      );
      return openBox(dataKey, envelope.subarray(1 + WRAPPED_KEY_BYTES), this.context('data', rowId));
    } catch (error) {
      throw unreadable('it was modified or belongs to another row', error);
    }
  }

  private context(part: 'key' | 'data', rowId: string): Buffer {
    return Buffer.from(`quorate/secret/${FORMAT}/${this.id}/${part}/${rowId}`);
  }
}

function unreadable(why: string, cause?: unknown): DomainError {
  return new DomainError('refused', 'SECRET_UNREADABLE', `cannot decrypt a secret: ${why}`, {
    help: 'Check that SECRETS_KEY is the key that encrypted this database.',
    cause,
  });
}
