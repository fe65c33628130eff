// npm run test:world -- [--seed N] [--histories M] [--mutant NAME]: see run-scenarios.ts
require('../support/optimize-less.cjs');
require('./load.cjs');
const { main } = require('./run-scenarios');

main(process.argv.slice(2)).then(
  // Exit only once the output is written, because a pipe takes it asynchronously.
  (code) => process.stdout.write('', () => process.exit(code)),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
