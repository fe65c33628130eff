/** The CSP nonce for style tags. The server generates one per page load. */
export const nonce = document.querySelector<HTMLMetaElement>('meta[name=csp-nonce]')?.content ?? '';
