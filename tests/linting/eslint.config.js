// tests/lint passes only new files to ESLint, and runs it from the top of the repository.
import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

export default [
  { files: ['**/*.{js,jsx,mjs,cjs,ts,tsx,mts,cts}'] },
  js.configs.recommended,
  // Its parser also reads plain JavaScript, and it counts <Component /> as a use of the component.
  ...typescript.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error' } },
  { languageOptions: { globals: globals.browser } },
  { ignores: ['reports/page/src/**'], languageOptions: { globals: globals.node } },
];
