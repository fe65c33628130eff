/** A page's URL is `/manual/` and its path in the repository. */
export const INDEX = 'docs/README.md';

/** The readable form of the OpenAPI document. It has no file, and links to that document lead to it. */
export const API_REFERENCE = 'api';
const OPENAPI = 'docs/reference/openapi.json';

export const isApiReference = (path: string): boolean =>
  path === OPENAPI || path.split('/')[0] === API_REFERENCE;

export const urlOf = (path: string): string => `/manual/${path === OPENAPI ? API_REFERENCE : path}`;

export const isManualUrl = (pathname: string): boolean => /^\/manual(\/|$)/.test(pathname);

/** The target of a relative link on the page `from`. `hash` is empty or starts with `#`. */
export function resolveLink(href: string, from: string): { path: string; hash: string } {
  const { pathname, hash } = new URL(href, `file:///${from}`);
  return { path: pathname.slice(1), hash };
}

/** Keys the result of `import.meta.glob` by path in the repository. */
export const byPath = <T>(files: Record<string, T>): ReadonlyMap<string, T> =>
  new Map(Object.entries(files).map(([file, value]) => [file.replace('../../../', ''), value]));

/** The URL of a page or a section, given by its path from docs/how-to. */
export function guideUrl(topic: string): string {
  const { path, hash } = resolveLink(topic, 'docs/how-to/');
  return `${urlOf(path)}${hash}`;
}
