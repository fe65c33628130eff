// The first process of a test host. Argument: the directory for its control socket and logs.
require('../../support/typescript.cjs').readTypeScript();
void require('./machine.ts').startMachine(process.argv[2]);
