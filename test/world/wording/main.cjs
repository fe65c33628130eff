// Prints what Quorate does in a few simulation runs, as JSON. With --reworded, its messages are meaningless.
require('../../support/optimize-less.cjs');
require('../load.cjs');
if (process.argv.includes('--reworded')) {
  require('./reword.cjs').rewordMessages();
}
const { recordRuns } = require('./record-runs');

recordRuns().then(
  // Exit only once the output is written, because a pipe takes it asynchronously.
  (runs) => process.stdout.write(JSON.stringify(runs), () => process.exit(0)),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
