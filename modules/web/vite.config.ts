import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig, type Plugin } from 'vite';

/** Where quorate-api serves the files; see its class Console. */
const BASE = '/console/';

/** The licences of all packages that are in the bundle, as these ask for. */
const licences: Plugin = {
  name: 'licences',
  generateBundle(_, bundle) {
    const modules = Object.values(bundle).flatMap(part => (part.type === 'chunk' ? part.moduleIds : []));
    const packages = new Set(modules.flatMap(id => /\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []));
    const texts = [...packages].sort().map(directory => {
      const { name, version } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
      const files = readdirSync(directory).filter(file => /^licen[cs]e/i.test(file));
      return [`${name} ${version}`, ...files.map(file => readFileSync(join(directory, file), 'utf8'))].join('\n\n');
    });
    this.emitFile({ type: 'asset', fileName: 'licences.txt', source: texts.join('\n\n\n') });
  },
};

export default defineConfig({
  base: BASE,
  plugins: [svelte(), licences],
  build: {
    outDir: 'target/classes/console',
    emptyOutDir: true,
    target: 'es2022',
    // The first browsers with light-dark(). For older ones it would be rewritten in a way that ignores an element's own color-scheme.
    cssTarget: ['chrome123', 'firefox120', 'safari17.5'],
    // The policy for contents allows no data: addresses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    rolldownOptions: {
      checks: { bundlerTimings: false },
      output: {
        // quorate-api takes names with one dot only.
        chunkFileNames: ({ name }) => `assets/${name.replaceAll('.', '-')}-[hash].js`,
        // The modules that the frame shares with pages would each cost a request.
        codeSplitting: { groups: [{ name: 'frame', tags: ['$initial'] }] },
      },
    },
  },
});
