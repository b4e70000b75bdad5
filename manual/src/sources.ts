// The Markdown files of the repository that are pages of the site.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The path below which the site is published, with a slash at both ends. */
export const BASE = `/${process.env.MANUAL_BASE ?? ''}/`.replace(/\/+/g, '/');

const SOURCES = [
  'docs/README.md',
  'docs/{guide,examples,operations,reference}/*.md',
  'docs/internals/**/*.md',
  'terraform/docs/**/*.md',
  '{ARCHITECTURE,CHANGELOG,CONTRIBUTING,SECURITY}.md',
];

/** Markdown by its path in the repository. */
export type Sources = ReadonlyMap<string, string>;

export const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

export function readSources(): Sources {
  const files = globSync(SOURCES, { cwd: ROOT }).sort();
  return new Map(files.map((file) => [file, read(file).replace(/^---\n.*?\n---\n/s, '')]));
}

/** The address of a page on the site. That of a folder's first page ends with a slash. */
export function addressOf(file: string): string {
  return `/${file.replace('docs/', '').replace(/(README|index)?\.md$/, '')}`.toLowerCase();
}

export const titleOf = (text: string): string => /^# (.*)/m.exec(text)?.[1] ?? '';
