import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type Locator } from '@playwright/test';
import { guide } from './guide.ts';
import { addresses, root } from './stack.ts';
import type { Tenant } from './tenants.ts';

/** Variables through which the tests' own libraries, logins or settings would reach a program. */
const INHERITED = /^(NATS_|PENSTOCK_|TF_|PYTHON|VIRTUAL_ENV$|NODE_PATH$|CLASSPATH$|GOBIN$)/;

export interface Running {
  output: () => string;
  prints: (text: string) => Promise<void>;
  stop: () => Promise<void>;
}

/** A user's shell in an empty folder. It has the machine's compilers and package caches, but no NATS library or context. */
export class Terminal {
  readonly folder = mkdtempSync(join(tmpdir(), 'penstock-terminal-'));
  env: NodeJS.ProcessEnv = Object.fromEntries(Object.entries(process.env).filter(([name]) => !INHERITED.test(name)));
  private readonly children = new Set<ChildProcess>();

  constructor() {
    // ./penstock puts the JDK last on PATH, where an older one can hide it.
    if (this.env.JAVA_HOME) this.env.PATH = `${this.env.JAVA_HOME}/bin:${this.env.PATH ?? ''}`;
  }

  /** Keeps the contexts and keys of `nats` and `nsc` in the folder. Package managers would lose their settings too. */
  useOwnSettings(): void {
    this.env.GOENV = execFileSync('go', ['env', 'GOENV'], { encoding: 'utf8' }).trim();
    this.env.XDG_CONFIG_HOME = join(this.folder, '.config');
    this.env.XDG_DATA_HOME = join(this.folder, '.data');
  }

  /** Sets the variables that the guide asks for. */
  async logIn(tenant: Tenant): Promise<void> {
    const { organization_id } = await tenant.call<{ organization_id: string }>('GET', `/accounts/${tenant.account}`);
    const token = { name: 'terminal', organization_id, scopes: ['*'] };
    const { secret } = await tenant.call<{ secret: string }>('POST', '/me/tokens', token);
    Object.assign(this.env, {
      NATS_URL: addresses().client,
      NATS_CREDS: tenant.creds,
      PENSTOCK_ENDPOINT: addresses().console,
      PENSTOCK_TOKEN: secret,
    });
  }

  /** Installs the provider as the guide says, with this checkout's build as the release's folder. */
  async installProvider(): Promise<void> {
    const page = readFileSync(join(guide, 'rest-and-terraform.md'), 'utf8');
    const blocks = [...page.matchAll(/^```hcl\n(.*?)^```$/gms)].map(([, text = '']) => text);
    const block = (start: string) => blocks.find((text) => text.startsWith(start)) ?? '';
    const release = join(this.folder, 'release');
    const platform = `linux_${process.arch === 'x64' ? 'amd64' : process.arch}`;
    const plugin = join(release, 'registry.terraform.io/penstock/penstock/1.0.0', platform);
    mkdirSync(plugin, { recursive: true });
    symlinkSync(
      join(root, 'terraform/target/terraform-provider-penstock'),
      join(plugin, 'terraform-provider-penstock'),
    );
    this.save('terraformrc', block('provider_installation').replace('/opt/penstock-release/terraform', release));
    this.save('provider.tf', block('terraform {'));
    Object.assign(this.env, { TF_CLI_CONFIG_FILE: join(this.folder, 'terraformrc'), CHECKPOINT_DISABLE: '1' });
    await this.run('terraform init');
  }

  /** Expects that this Terraform text takes existing objects over without a change. */
  async expectOnlyImports(text: string): Promise<void> {
    this.forgetState();
    this.save('main.tf', text);
    const imports = text.match(/^import \{$/gm)?.length ?? 0;
    expect(await this.run('terraform plan -no-color'), text).toContain(
      `Plan: ${imports} to import, 0 to add, 0 to change, 0 to destroy`,
    );
  }

  forgetState(): void {
    rmSync(join(this.folder, 'terraform.tfstate'), { force: true });
  }

  save(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  fetch(path: string, file: string): void {
    copyFileSync(path, join(this.folder, file));
  }

  /** Runs commands, and keeps the variables that they set. */
  async install(commands: string): Promise<void> {
    const file = join(this.folder, '.env');
    await this.run(`${commands}\nenv -0 >'${file}'`);
    const pairs = readFileSync(file, 'utf8').split('\0').filter(Boolean);
    this.env = Object.fromEntries(
      pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
    );
  }

  /** Runs commands that must all succeed, and returns what they printed. */
  async run(commands: string): Promise<string> {
    const { child, output } = this.spawn(commands);
    const [code] = (await once(child, 'close')) as [number | null];
    expect(code, `${commands}\n${output()}`).toBe(0);
    return output();
  }

  /** Starts commands that keep running. */
  start(commands: string): Running {
    const { child, output } = this.spawn(commands);
    return {
      output,
      prints: (text) => expect.poll(output, { message: commands, intervals: [100] }).toContain(text),
      stop: async () => {
        expect(child.exitCode, `${commands} ended by itself:\n${output()}`).toBeNull();
        await this.kill(child);
      },
    };
  }

  async close(): Promise<void> {
    await Promise.all([...this.children].map((child) => this.kill(child)));
    rmSync(this.folder, { recursive: true });
  }

  private spawn(commands: string): { child: ChildProcess; output: () => string } {
    const child = spawn('bash', ['-eo', 'pipefail', '-c', commands], {
      cwd: this.folder,
      env: this.env,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.children.add(child);
    child.on('exit', () => this.children.delete(child));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
    return { child, output: () => output };
  }

  /** Kills the whole process group, because `go run` and the shell have children. */
  private async kill(child: ChildProcess): Promise<void> {
    if (child.pid === undefined || !this.children.has(child)) return;
    process.kill(-child.pid, 'SIGKILL');
    await once(child, 'close');
  }
}

/** Presses a button, and returns what it puts on the clipboard. */
export async function copied(button: Locator): Promise<string> {
  const page = button.page();
  // These tests are compiled without the browser's types.
  const clipboard = () => page.evaluate<string>('navigator.clipboard.readText()');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.evaluate("navigator.clipboard.writeText('')");
  await button.click();
  await expect.poll(clipboard, { intervals: [20] }).not.toBe('');
  return clipboard();
}

/** Copies one of the tabs that show the same thing for several tools. */
export async function copiedTab(within: Pick<Locator, 'getByRole'>, name: string): Promise<string> {
  await within.getByRole('tab', { name, exact: true }).click();
  return copied(within.getByRole('button', { name: `Copy ${name}`, exact: true }));
}
