// npm run test:talos -- ADDRESS...: see docs/how-to/test-on-talos.md
require('../support/typescript.cjs').readTypeScript();
const { main } = require('./run-suite');

main(process.argv.slice(2)).then(
  (code) => process.exit(code),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
