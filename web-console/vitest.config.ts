import react from '@vitejs/plugin-react';
import { defineConfig } from 'vitest/config';

// The suffix picks the runner: *.test.ts is pure and runs in node, *.test.tsx gets a document.
export default defineConfig({
  plugins: [react()],
  server: { fs: { allow: ['.', '../docs', '../terraform/docs'] } },
  test: {
    restoreMocks: true,
    css: false,
    // Files share a worker's modules, because loading the console costs more than most files' tests.
    isolate: false,
    // A larger heap saves garbage collections.
    execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64', '--initial-old-space-size=1024'],
    projects: [
      { extends: true, test: { name: 'pure', environment: 'node', include: ['{src,testing}/**/*.test.ts'], setupFiles: ['./testing/setup-properties.ts'], testTimeout: 300_000 } },
      {
        extends: true,
        test: {
          name: 'pages',
          environment: 'happy-dom',
          environmentOptions: { happyDOM: { url: 'http://console.test/' } },
          include: ['src/**/*.test.tsx'],
          setupFiles: ['./testing/setup-dom.ts'],
          // Generous, for a machine that does other things too; a test ends as soon as its conditions hold.
          testTimeout: 300_000,
          expect: { poll: { timeout: 60_000 } },
        },
      },
    ],
  },
});
