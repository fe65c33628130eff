// npm run test:proxmox -- URL... --addresses RANGE --gateway ADDRESS: see docs/how-to/proxmox.md
require('../support/typescript.cjs').readTypeScript();
const { main } = require('./run-stage');

main(process.argv.slice(2), process.env, (line) => console.log(line)).then(
  (code) => process.exit(code),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
