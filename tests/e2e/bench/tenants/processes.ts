import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

const TICKS_PER_SECOND = 100;

const field = (pid: number, name: string) =>
  Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);

export const threads = (pid: number): number => field(pid, 'Threads');
export const residentMiB = (pid: number): number => field(pid, 'VmRSS') / 1024;

/** The fields of a process's `stat` after its name; none when it has ended. */
function stat(pid: string): number[] {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .map(Number);
  } catch {
    return [];
  }
}

/** Includes the children of the process, as PostgreSQL has one for each connection. */
export function cpuSeconds(pid: number): number {
  const children = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(stat)
    .filter((fields) => fields[1] === pid);
  return (
    [stat(String(pid)), ...children].flatMap((fields) => fields.slice(11, 15)).reduce((sum, ticks) => sum + ticks, 0) /
    TICKS_PER_SECOND
  );
}

/** The heap of a JVM after a full collection. */
export function liveHeapMiB(pid: number): number {
  const jcmd = join(dirname(readlinkSync(`/proc/${pid}/exe`)), 'jcmd');
  const histogram = execFileSync(jcmd, [String(pid), 'GC.class_histogram'], { encoding: 'utf8', maxBuffer: 1 << 26 });
  return Number(/^Total +\d+ +(\d+)/m.exec(histogram)?.[1]) / 2 ** 20;
}
