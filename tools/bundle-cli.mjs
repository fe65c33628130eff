// Bundles the compiled CLI into DIST/bundle/quorate, one file that needs only Node. The API serves it.
//   node tools/bundle-cli.mjs DIST
import { createRequire } from 'node:module';
import path from 'node:path';
import { build } from 'vite';

const dist = path.resolve(process.argv[2] ?? 'dist');
const packageFiles = path.join(dist, 'cli/package-files.js');
const { clientVersion, readStarters } = createRequire(import.meta.url)(packageFiles);

const INLINED = `module.exports = {
  COMMAND_PATH: require('node:fs').realpathSync(process.argv[1]),
  clientVersion: () => ${JSON.stringify(clientVersion())},
  readStarters: () => (${JSON.stringify(readStarters())}),
  loadEmbedded: () => undefined,
};`;

await build({
  configFile: false,
  logLevel: 'warn',
  publicDir: false,
  plugins: [{ name: 'package-files', enforce: 'pre', load: (id) => (id === packageFiles ? INLINED : null) }],
  ssr: { noExternal: true },
  build: {
    ssr: path.join(dist, 'cli/main.js'),
    outDir: path.join(dist, 'bundle'),
    target: 'node20',
    rolldownOptions: {
      output: {
        format: 'cjs',
        entryFileNames: 'quorate',
        codeSplitting: false,
        banner: '#!/usr/bin/env node',
      },
    },
  },
});
