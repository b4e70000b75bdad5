import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';

const shipped = join(root, 'deploy', 'monitoring');

export interface Rule {
  name: string;
  query: string;
  health: string;
  state: string;
}

/** A real Prometheus with the shipped rules, on a free loopback port. */
export class Prometheus {
  private url = '';
  private process: ChildProcess | undefined;

  /** `jobs` has the URLs of each job's metrics pages. */
  async start(folder: string, jobs: Record<string, string[]>): Promise<void> {
    const config = {
      global: { scrape_interval: '5s', evaluation_interval: '5s' },
      rule_files: [join(shipped, 'rules.yaml')],
      scrape_configs: Object.entries(jobs).map(([name, pages]) => ({
        job_name: name,
        metrics_path: new URL(pages[0] ?? '').pathname,
        static_configs: [{ targets: pages.map((page) => new URL(page).host) }],
      })),
    };
    mkdirSync(folder);
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
    const flags = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', '--web.listen-address=127.0.0.1:0'];
    let log = '';
    this.process = spawn('prometheus', flags, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });
    this.process.stderr?.on('data', (chunk: Buffer) => (log += chunk.toString()));
    await expect.poll(() => log, { timeout: 120_000 }).toContain('Server is ready');
    this.url = `http://${/"Listening on" address=(\S+)/.exec(log)?.[1] ?? ''}`;
  }

  async stop(): Promise<void> {
    if (this.process?.kill()) await once(this.process, 'exit');
  }

  /** The values of an instant query. Fails if Prometheus refuses it. */
  async query(expression: string): Promise<number[]> {
    const data = await this.api<{ result: { value: [number, string] }[] }>(
      `query?query=${encodeURIComponent(expression)}`,
    );
    return data.result.map((series) => Number(series.value[1]));
  }

  /** Those of the expressions that return no series with a number. */
  async empty(expressions: string[]): Promise<string[]> {
    const found: string[] = [];
    for (const expression of expressions) {
      if (!(await this.query(expression)).some(Number.isFinite)) found.push(expression);
    }
    return found;
  }

  async rules(): Promise<Rule[]> {
    return (await this.api<{ groups: { rules: Rule[] }[] }>('rules')).groups.flatMap((group) => group.rules);
  }

  private async api<T>(path: string): Promise<T> {
    const answer = await fetch(`${this.url}/api/v1/${path}`);
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${decodeURIComponent(path)}: ${text}`);
    return (JSON.parse(text) as { data: T }).data;
  }
}

const LABELS_AND_RANGES = /\{[^}]*\}|\[[^\]]*\]|\b(by|without|on|ignoring|group_left|group_right) *\([^)]*\)/g;
const KEYWORDS = ['and', 'or', 'unless', 'bool', 'offset'];

/** The metrics in a PromQL expression. */
export function metricsOf(expression: string): string[] {
  const names = expression.replace(LABELS_AND_RANGES, '').match(/\b[a-z]\w*\b(?! *\()/g) ?? [];
  return names.filter((name) => !KEYWORDS.includes(name));
}

interface Dashboard {
  templating: { list: { name: string; query: string; allValue?: string }[] };
  panels: { targets?: { expr: string }[] }[];
}

/** The queries of all panels with every variable at "All", and one for the values of each variable. */
export function dashboardQueries(): string[] {
  const folder = join(shipped, 'dashboards');
  return readdirSync(folder).flatMap((file) => {
    const { templating, panels } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Dashboard;
    const variables = templating.list.filter((variable) => variable.allValue);
    const filled = (expression: string) =>
      variables.reduce(
        (text, variable) => text.replaceAll(`$${variable.name}`, variable.allValue ?? ''),
        expression.replaceAll('$__rate_interval', '5m'),
      );
    return [
      ...variables.map((variable) => variable.query.replace(/label_values\((\w+), (\w+)\)/, '$1{$2!=""}')),
      ...panels.flatMap((panel) => panel.targets ?? []).map((target) => filled(target.expr)),
    ];
  });
}
