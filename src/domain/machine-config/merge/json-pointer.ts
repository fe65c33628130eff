/** JSON pointers (RFC 6901): `/machine/files/0/path`, with ~1 for a slash and ~0 for a tilde. */

export function parsePointer(text: string): readonly string[] | undefined {
  if (text === '') {
    return [];
  }
  if (!text.startsWith('/') || /~(?![01])/.test(text)) {
    return undefined;
  }
  return text
    .slice(1)
    .split('/')
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
}
