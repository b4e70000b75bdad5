import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { loadImage, removeContainers, run } from './docker.ts';
import { guideBlock } from './guide.ts';

const projects = join(root, 'tests/containers');
let env: NodeJS.ProcessEnv;

test.beforeAll(() => {
  env = { ...process.env, PENSTOCK_IMAGE: loadImage('broker') };
});

test.afterEach(removeContainers);

test("Go's module runs the guide's test, and takes a login and a configuration file", () => {
  const cwd = mkdtempSync(join(tmpdir(), 'penstock-testcontainers-'));
  cpSync(join(projects, 'go'), cwd, { recursive: true });
  writeFileSync(join(cwd, 'guide_test.go'), guideBlock('go'));
  expect(run(['gofmt', '-d', '.'], { cwd })).toBe('');
  const output = run(['go', 'test', '-count=1', '-vet=all', '-v', '.'], { cwd, env });
  expect(output.match(/^--- PASS/gm)).toHaveLength(2);
  rmSync(cwd, { recursive: true });
});

test("Python's module runs the guide's program", () => {
  run([process.env.PENSTOCK_TESTCONTAINERS_PYTHON ?? '', '-c', guideBlock('python')], { env });
});

test("Node's module runs the guide's program", () => {
  run(['node', '--input-type=module', '--eval', guideBlock('js')], { cwd: join(projects, 'javascript'), env });
});
