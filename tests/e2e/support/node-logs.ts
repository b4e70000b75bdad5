import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Reporter, TestCase, TestResult } from '@playwright/test/reporter';

const MAX_LINES = 25;
const MAX_LINE_LENGTH = 240;
const LEAD_MILLIS = 10_000;
const NODE_LINE = /^\[\d+\] (\d{4}\/\d\d\/\d\d) ([\d:.]+) (\[[A-Z]{3}\] .*)$/;
const RELEVANT = /^\[(WRN|ERR|FTL)\]|group |metadata|stream |route|link|ready/i;

/** The nodes' last warnings and cluster events since a time, oldest first. */
function nodeLines(folder: string, since: number): string[] {
  const lines: { time: number; text: string }[] = [];
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.log'))) {
    for (const line of readFileSync(join(folder, file), 'utf8').split('\n')) {
      const [, day = '', clock = '', message = ''] = NODE_LINE.exec(line) ?? [];
      const time = Date.parse(`${day.replaceAll('/', '-')}T${clock}`);
      if (time >= since && RELEVANT.test(message)) {
        lines.push({ time, text: `${clock} ${basename(file, '.log')} ${message}`.slice(0, MAX_LINE_LENGTH) });
      }
    }
  }
  lines.sort((a, b) => a.time - b.time);
  return lines.slice(-MAX_LINES).map((line) => line.text);
}

/** Adds the nodes' log lines to a failed test's errors, because CI keeps no files. It must precede the list reporter. */
export default class NodeLogs implements Reporter {
  onTestEnd(_test: TestCase, result: TestResult): void {
    const home = process.env.PENSTOCK_E2E_HOME ?? process.env.PENSTOCK_E2E_OWN_HOME;
    if (!home || result.errors.length === 0) return;
    const folder = join(home, 'logs');
    if (!existsSync(folder)) return;
    const lines = nodeLines(folder, result.startTime.getTime() - LEAD_MILLIS);
    const title = `Node logs (the test began at ${result.startTime.toTimeString().slice(0, 8)}):`;
    result.errors.push({ message: [title, ...lines].join('\n') });
  }
}
