/** Under `/support/<id>`, every request runs in that support session. */
const ADDRESS = /^\/support\/([\w-]+)/.exec(location.pathname);

export const supportSession = ADDRESS?.[1];
export const basename = ADDRESS?.[0] ?? '/';
export const SUPPORT_HEADER = 'X-Quorate-Support';
export const supportHeaders: Readonly<Record<string, string>> =
  supportSession === undefined ? {} : { [SUPPORT_HEADER]: supportSession };
