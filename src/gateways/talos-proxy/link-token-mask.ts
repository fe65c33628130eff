/**
 * Talos shows `os:reader` a linked machine's join token (kernel command line, logs) and identity token (the MetaKey and
 * UniqueMachineToken resources). This overwrites their signatures in a response. Lengths do not change, so no message
 * is decoded or held back.
 */

/**
 * Matches a link token (LinkKeys.token) or one that a provider signed, even if it has only partly arrived. The group is
 * the part to mask: for a signed token, all that follows `{"extra_data`, because it also names the provider.
 */
const TOKEN = /q[mri]_[0-9a-f-]{36}\.([\w-]{1,22})|v2(?::|%3A)eyJleHRyYV9kYXRh([A-Za-z0-9%+/=]{1,480})/g;
const TOKEN_LENGTH = 512;
const GRPC_PREFIX = 5;
const MAX_VARINT = 5;

/** Masks link tokens in the uncompressed response of one call. */
export class LinkTokenMask {
  /** The gRPC prefix of the current message, and the tag and length of its first field. */
  private readonly header = Buffer.alloc(GRPC_PREFIX + 1 + MAX_VARINT);
  private headerLength = 0;
  private contentLeft = 0;
  private previous = '';

  /** Masks tokens in place. Message headers are skipped, because Talos splits a log into messages at any byte. */
  apply(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      if (this.contentLeft === 0) {
        this.readHeader(chunk.readUInt8(at++));
      } else {
        const content = chunk.subarray(at, at + this.contentLeft);
        this.maskContent(content);
        this.contentLeft -= content.length;
        at += content.length;
      }
    }
  }

  private readHeader(byte: number): void {
    this.header[this.headerLength++] = byte;
    const read = this.headerLength - GRPC_PREFIX;
    const left = this.header.readUInt32BE(1) - read;
    const endsVarint = read > 1 && byte < 0x80;
    if (left === 0 || endsVarint || this.headerLength === this.header.length) {
      this.contentLeft = left;
      this.headerLength = 0;
    }
  }

  private maskContent(content: Buffer): void {
    const text = this.previous + content.toString('latin1');
    for (const { index, 0: token, 1: own, 2: signature = own ?? '' } of text.matchAll(TOKEN)) {
      const end = index + token.length - this.previous.length;
      content.fill('x', Math.max(0, end - signature.length), Math.max(0, end));
    }
    this.previous = text.slice(-TOKEN_LENGTH);
  }
}
