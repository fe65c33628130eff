import { v7 } from 'uuid';

/** Returns a UUIDv7, whose time order keeps index inserts local. It is neither a secret nor a sequence. */
export function newId(): string {
  return v7();
}
