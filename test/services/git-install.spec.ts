import { pathToFileURL } from 'node:url';
import { CHECKOUT, describeInstalledPackage } from '../e2e/support/installed-package';

// npm clones and builds the last commit, so uncommitted changes are not tested.
describeInstalledPackage('the git URL', `exec npm install "git+${pathToFileURL(CHECKOUT).href}"`);
