import { CHECKOUT, describeInstalledPackage } from './support/installed-package';

// Packs the existing build: other specs are running from dist/.
describeInstalledPackage(
  'the tarball',
  `QUORATE_SKIP_PREPARE=1 npm pack --loglevel=error "${CHECKOUT}"\nexec npm install ./quorate-*.tgz`,
);
