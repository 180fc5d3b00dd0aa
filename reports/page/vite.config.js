// One script and one style, without names that change: `fencepost report` puts both into its pages.
import { readFileSync } from 'node:fs';
import { defineConfig } from 'vite';

const LICENCES = {
  Preact: 'preact/LICENSE',
  'jsonc-parser': 'jsonc-parser/LICENSE.md',
  ...Object.fromEntries(['array', 'color', 'format', 'interpolate', 'path', 'scale', 'shape']
    .map((name) => [`d3-${name}`, `d3-${name}/LICENSE`])),
  'the font Inter': '@fontsource-variable/inter/LICENSE',
};

// The licence of what is not ours goes wherever it goes. A minifier would drop it.
const withLicences = {
  name: 'with-licences',
  generateBundle(_, bundle) {
    const text = Object.entries(LICENCES)
      .map(([name, path]) => `Contains ${name}:\n\n${readFileSync(`node_modules/${path}`, 'utf8').trim()}`)
      .join('\n\n').replaceAll('\r', '');
    for (const file of Object.values(bundle)) {
      if (file.type === 'chunk') file.code = `/*! ${text}\n*/\n${file.code}`;
    }
  },
};

export default defineConfig({
  plugins: [withLicences],
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  build: {
    target: 'es2022',
    modulePreload: false,
    cssCodeSplit: false,
    rollupOptions: {
      input: 'src/main.tsx',
      output: { format: 'iife', entryFileNames: 'page.js', assetFileNames: 'page.[ext]' },
    },
  },
});
