import { checkUrlPort } from '../../domain/shared/blocked-ports';
import type { ConfigValues } from './config';

/**
 * Describes each URL that a browser or `fetch` must reach, but whose port they refuse. These are only warnings, because the
 * rest of the installation works.
 */
export const findBlockedUrls = (values: ConfigValues): string[] =>
  [
    checkUrlPort('PUBLIC_URL', values.PUBLIC_URL),
    checkUrlPort('IMAGE_FACTORY_URL', values.IMAGE_FACTORY_URL),
    checkUrlPort('KUBERNETES_RELEASES_URL', values.KUBERNETES_RELEASES_URL),
    ...values.OIDC_ISSUERS.map(({ name, url }) => checkUrlPort(`the issuer ${name} in OIDC_ISSUERS`, url)),
  ].filter((problem) => problem !== undefined);
