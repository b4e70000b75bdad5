import { setTimeout as pause } from 'node:timers/promises';
import { expect } from '@playwright/test';

/** Repeats a step until it is stopped, and measures the longest time without a success. */
export class Repeater {
  successes = 0;
  /** Successes since the last failure. */
  streak = 0;
  longestGapMillis = 0;
  readonly failures: string[] = [];
  private stopped = false;
  private readonly ended: Promise<void>;

  constructor(step: () => Promise<void>, pauseMillis: number) {
    this.ended = this.repeat(step, pauseMillis);
  }

  stop(): Promise<void> {
    this.stopped = true;
    return this.ended;
  }

  /** Waits for this many further successes in a row. */
  async goesOn(count: number, meanwhile: () => Promise<unknown> = () => Promise.resolve()): Promise<void> {
    const before = this.successes;
    const progress = () => (Math.min(this.successes - before, this.streak) >= count ? 'goes on' : this.failures.at(-1));
    await expect.poll(() => meanwhile().then(progress), { timeout: 300_000 }).toBe('goes on');
  }

  private async repeat(step: () => Promise<void>, pauseMillis: number): Promise<void> {
    let last = performance.now();
    while (!this.stopped) {
      try {
        await step();
        this.successes++;
        this.streak++;
        this.longestGapMillis = Math.max(this.longestGapMillis, performance.now() - last);
        last = performance.now();
      } catch (failure) {
        this.streak = 0;
        const cause = failure instanceof Error && failure.cause instanceof Error ? ` (${failure.cause.message})` : '';
        this.failures.push(`${new Date().toISOString()} ${String(failure).slice(0, 300)}${cause}`);
      }
      await pause(pauseMillis);
    }
  }
}
