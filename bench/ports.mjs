// The benchmarks choose their ports as the tests do.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
require('../test/support/typescript.cjs').readTypeScript();

export const { clusterPorts, freeBasePort, freePort } = require('../test/support/free-port.ts');
