// Runs the fake Proxmox until it is stopped, and prints the variables of an agent for it. Its VMs are machines of a
// simulator that runs with SIMULATOR_LINK=shared.
// Usage: SIMULATOR_URL=URL SIMULATOR_TOKEN=TOKEN node test/fakes/proxmox/main.cjs [ADDRESS [PORT]]
const { transformFileSync } = require('@swc/core');

require.extensions['.ts'] = (module, filename) =>
  module._compile(transformFileSync(filename, { sourceMaps: false }).code, filename);
const { FakeProxmox } = require('./fake-proxmox.ts');
const { SimulatedGuests } = require('./simulated-guests.ts');

const { SIMULATOR_URL, SIMULATOR_TOKEN } = process.env;
if (!SIMULATOR_URL || !SIMULATOR_TOKEN) {
  console.error("Set SIMULATOR_URL and SIMULATOR_TOKEN to those of the simulator's control API.");
  process.exit(2);
}
const [address = '127.0.0.1', port = '8006'] = process.argv.slice(2);
FakeProxmox.start(new SimulatedGuests(SIMULATOR_URL, SIMULATOR_TOKEN), address, Number(port)).then((fake) =>
  Object.entries(fake.settings).forEach(([name, value]) => console.log(`${name}=${value}`)),
);
