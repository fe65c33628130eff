/** Splits a JSON pointer (RFC 6901) such as `/machine/files/0/path`, in which ~1 is a slash and ~0 a tilde. */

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
