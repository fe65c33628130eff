import { readFileSync } from 'node:fs';
import { defineConfig, type Plugin } from 'vite';
import { sectionsOf } from './src/manual/sections';

/** Imports a page of the manual as its headings (`?headings`), or as its sections with their text (`?sections`). */
const manual: Plugin = {
  name: 'manual',
  enforce: 'pre',
  load: {
    filter: { id: /\.md\?.*\b(headings|sections)\b/ },
    handler(id) {
      const [file = '', query = ''] = id.split('?');
      this.addWatchFile(file);
      const sections = sectionsOf(readFileSync(file, 'utf8'));
      const data = query.includes('sections')
        ? sections
        : sections.map(({ id, depth, title }) => ({ id, depth, title }));
      return { code: `export default ${JSON.stringify(data)};`, moduleType: 'js' };
    },
  },
};

/**
 * Marks each dialog with its place in the source, such as `pages/moves/move.tsx:25`. test/browser/console/dialogs.spec.ts
 * reads the marks from the build, and fails for a dialog that it has not opened.
 */
const dialogs: Plugin = {
  name: 'dialogs',
  enforce: 'pre',
  transform: {
    // The components in ui/forms pass on the mark of their caller.
    filter: { id: { include: /\/console\/src\/.*\.tsx$/, exclude: /\/ui\/forms\// } },
    handler(code, id) {
      const file = id.slice(id.lastIndexOf('/console/src/') + '/console/src/'.length);
      // Type arguments are part of the tag, and Prettier ends the line after them.
      const tags =
        /<(?:ConfirmButton|ConfirmDialog|Dialog|DiscardDialog|Drawer|Modal|ShownOnce)(?:\.Root|<.*>$)?(?=[\s>])/gm;
      const lineAt = (offset: number): number => code.slice(0, offset).split('\n').length;
      return code.replaceAll(tags, (tag, offset: number) => `${tag} data-dialog="${file}:${lineAt(offset)}"`);
    },
  },
};

export default defineConfig({
  plugins: [manual, dialogs],
  build: {
    outDir: '../dist-console',
    // These support `light-dark()`. The fallback for older browsers ignores Mantine's color scheme.
    target: ['chrome125', 'firefox128', 'safari18'],
    // Both would be inline, which the content security policy forbids.
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    reportCompressedSize: false,
    chunkSizeWarningLimit: 800,
    rolldownOptions: {
      // One initial chunk keeps styles in import order, so ours override Mantine's.
      output: { codeSplitting: { groups: [{ name: 'shell', tags: ['$initial'] }] } },
      onLog(level, log, write) {
        // `use client` only matters for server rendering.
        if (log.code !== 'MODULE_LEVEL_DIRECTIVE') {
          write(level, log);
        }
      },
    },
  },
  server: {
    host: '127.0.0.1',
    port: 5173,
    // Proxies to `npm start`, so that cookies are same-origin.
    proxy: { '/api': { target: process.env.QUORATE_ENDPOINT ?? 'http://127.0.0.1:8080' } },
  },
});
