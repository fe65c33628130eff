/** Login codes may go only to loopback (RFC 8252) or to this installation's pages. */
import { DomainError } from '../../domain/shared/errors';

export class PublicUrl {
  constructor(readonly href: string) {}
}

export function admitRedirect(redirect: string, { href }: PublicUrl): void {
  const url = URL.canParse(redirect) ? new URL(redirect) : undefined;
  const isLoopback = url?.protocol === 'http:' && /^(127\.0\.0\.1|\[::1\])$/.test(url.hostname);
  const isOurs = url !== undefined && url.origin === new URL(href).origin;
  if (url === undefined || url.username + url.password !== '' || !(isLoopback || isOurs)) {
    const message = 'redirect must be http://127.0.0.1:PORT/... or a page under the public URL';
    throw new DomainError('invalid', 'LOGIN_REDIRECT_INVALID', message);
  }
}
