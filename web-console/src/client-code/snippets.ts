// The programs come from the manual's pages. This module only puts the account's names in place of the pages' samples.
import cli from '../../../docs/examples/cli.md?raw';
import go from '../../../docs/examples/go.md?raw';
import java from '../../../docs/examples/java.md?raw';
import javascript from '../../../docs/examples/javascript.md?raw';
import python from '../../../docs/examples/python.md?raw';
import type { CodeLanguage } from '../lib/highlight';
import { contextCommand, shell } from '../lib/shell';

export const LANGUAGES = ['CLI', 'Java', 'JavaScript', 'Go', 'Python'] as const;
export type Language = (typeof LANGUAGES)[number];

const PAGES: Record<Language, { text: string; syntax: CodeLanguage }> = {
  CLI: { text: cli, syntax: 'shell' },
  Java: { text: java, syntax: 'java' },
  JavaScript: { text: javascript, syntax: 'javascript' },
  Go: { text: go, syntax: 'go' },
  Python: { text: python, syntax: 'python' },
};

export interface Login {
  url: string;
  /** The name of the credentials file. */
  creds: string;
  user: string;
}

/** A heading of the pages, with the names that its program needs. */
export type Task =
  | { heading: 'Publish' | 'Subscribe' | 'Publish to a stream'; subject: string }
  | { heading: 'Consume'; stream: string; consumer: string; create: boolean }
  | { heading: 'Request' | 'Key-value' | 'Objects' };

export interface Snippet {
  syntax: CodeLanguage;
  install: string;
  /** One program, or the commands for each terminal. */
  texts: string[];
  /** Null for the CLI. */
  run: { file: string; command: string } | null;
}

/** The paragraph, or the CLI's line, that creates the consumer. */
const CREATION = /^[ \t]*(?:\/\/|#) Creates the consumer.*\n(?:.+\n)+\n|^nats consumer add .*\n/m;

function blocks(page: string, heading: string): string[] {
  const section = page.split('\n## ').find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^```\w+\n(.*?)\n```$/gms)].map(([, text = '']) => text);
}

function namesFor(task: Task): [sample: string, name: string][] {
  if (task.heading === 'Consume') {
    return [
      ['ORDERS', task.stream],
      ['worker', task.consumer],
    ];
  }
  return 'subject' in task ? ['hello.world', 'orders.new'].map((sample) => [sample, task.subject]) : [];
}

/** Replaces whole string literals. The escapes of JSON are valid in all four languages. */
function inProgram(text: string, names: ReadonlyMap<string, string>): string {
  return text.replace(/(["'])([\w.:/-]+)\1/g, (literal, quote: string, sample: string) => {
    const name = names.get(sample);
    if (name === undefined) return literal;
    const json = JSON.stringify(name);
    return quote === '"' ? json : `'${json.slice(1, -1).replaceAll("'", "\\'")}'`;
  });
}

/** Replaces whole words. The page puts flags first, so `--` can guard names that start with - or @. */
function inCommand(line: string, names: ReadonlyMap<string, string>): string {
  const words = line.split(' ');
  const filled = words.map((word) => (names.has(word) ? shell(names.get(word) ?? '') : word));
  const guarded = words.some((word) => /^[-@]/.test(names.get(word) ?? ''));
  const first = words.findIndex((word) => names.has(word));
  if (guarded) filled.splice(first, 0, '--');
  return filled.join(' ');
}

export function snippet(language: Language, task: Task, login: Login): Snippet {
  const { text: page, syntax } = PAGES[language];
  const names = new Map([
    ['nats://localhost:4222', login.url],
    ['first-app.creds', login.creds],
    ['first-app', login.user],
    ...namesFor(task),
  ]);
  const fill = (text: string) =>
    language === 'CLI'
      ? text.replace(/^.+$/gm, (line) =>
          line.startsWith('nats context ') ? contextCommand(login) : inCommand(line, names),
        )
      : inProgram(text, names);
  const exists = task.heading === 'Consume' && !task.create;
  const [install = ''] = blocks(page, 'Install');
  const [command] = blocks(page, 'Run');
  return {
    syntax,
    install,
    texts: blocks(page, task.heading).map((text) => fill(exists ? text.replace(CREATION, '') : text)),
    run: command ? { file: command.slice(command.lastIndexOf(' ') + 1), command } : null,
  };
}
