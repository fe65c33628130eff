// The first process of a test host. Arguments: the directory for its control socket and logs, and its pod subnet.
require('../../support/typescript.cjs').readTypeScript();
void require('./machine.ts').startMachine(process.argv[2], process.argv[3]);
