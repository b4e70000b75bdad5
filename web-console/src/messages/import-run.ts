import { api, newIdempotencyKey } from '../api/client';
import { ApiError } from '../api/error';
import type { components } from '../api/schema';

type Result = components['schemas']['MessageImportResult'];

/** Whole messages of a file, for one call. */
export interface Part {
  text: string;
  /** How many lines of the file come before it. */
  linesBefore: number;
}

const PART_MESSAGES = 1000;
const PART_CHARACTERS = 1_000_000;
const MAX_WAITS = 30;

/** Cuts only before a brace at the start of a line, so that an indented message stays whole. */
export function partsOf(text: string): Part[] {
  const parts: Part[] = [];
  let [start, messages, lines, linesBefore] = [0, 1, 0, 0];
  for (let end = text.indexOf('\n') + 1; end > 0; end = text.indexOf('\n', end) + 1) {
    lines++;
    if (text[end] !== '{' || (++messages <= PART_MESSAGES && end - start < PART_CHARACTERS)) continue;
    parts.push({ text: text.slice(start, end), linesBefore });
    [start, messages, linesBefore] = [end, 1, lines];
  }
  return [...parts, { text: text.slice(start), linesBefore }];
}

function paramsOf(error: unknown): { line?: number; skip?: number; duplicates?: number; reason?: string } {
  return (error instanceof ApiError && error.problem?.params) || {};
}

/** The error with the line's number in the file in place of that in its part. */
function inFile(error: unknown, part: Part): unknown {
  const { line, reason } = paramsOf(error);
  if (!(error instanceof ApiError) || line === undefined) return error;
  const message = `Line ${part.linesBefore + line}: ${reason ?? error.message.replace(/^Line \d+: /, '')}`;
  return new ApiError(error.status, error.code, message, error.requestId, error.at, error.retryable, error.problem);
}

/** The import of one file. After a failure, `run` goes on where it stopped. */
export class ImportRun {
  readonly result: Result = { imported: 0, duplicates: 0, dropped_headers: [] };
  private checked = false;
  private next = 0;
  private skip = 0;
  private key = newIdempotencyKey();
  private unanswered = false;

  constructor(
    private readonly path: { account: string; stream: string },
    private readonly parts: readonly Part[],
    private readonly prefix: string,
  ) {}

  /** Whether the stream may hold messages of this run. */
  get begun(): boolean {
    return this.next > 0 || this.skip > 0 || this.unanswered;
  }

  /** False if `stop` ended it early. A part that is under way is finished first. */
  async run(stop: AbortSignal, onProgress: () => void): Promise<boolean> {
    // The first part is checked by the call that imports it.
    for (const part of this.checked ? [] : this.parts.slice(1)) {
      if (stop.aborted) return false;
      await this.send(part, true).catch((error: unknown) => {
        throw inFile(error, part);
      });
    }
    this.checked = true;
    for (const part of this.parts.slice(this.next)) {
      if (stop.aborted) return false;
      await this.store(part).finally(onProgress);
    }
    return true;
  }

  private async store(part: Part): Promise<void> {
    try {
      this.count((await this.send(part, false)) as Result);
      this.next++;
      this.skip = 0;
    } catch (error) {
      const { skip, duplicates = 0 } = paramsOf(error);
      if (skip === undefined) {
        // The key stays, so that a repeat of a call whose answer was lost stores nothing twice.
        this.unanswered ||= !(error instanceof ApiError) || error.isOffline || error.status >= 500;
        throw inFile(error, part);
      }
      this.count({ imported: skip - this.skip - duplicates, duplicates, dropped_headers: [] });
      this.skip = skip;
      throw inFile(error, part);
    }
  }

  private count({ imported, duplicates, dropped_headers }: Result): void {
    this.result.imported += imported;
    this.result.duplicates += duplicates;
    this.result.dropped_headers = [...new Set([...this.result.dropped_headers, ...dropped_headers])];
    this.key = newIdempotencyKey();
  }

  private async send(part: Part, dryRun: boolean): Promise<unknown> {
    const query = {
      ...(this.prefix ? { subject_prefix: this.prefix } : {}),
      ...(dryRun ? { dry_run: true } : this.skip ? { skip: this.skip } : {}),
    };
    for (let waits = 0; ; waits++) {
      try {
        const answer = await api.POST('/v1/accounts/{account}/streams/{stream}/messages/actions/import', {
          params: { path: this.path, query, header: dryRun ? {} : { 'Idempotency-Key': this.key } },
          headers: { 'Content-Type': 'application/octet-stream' },
          body: part.text,
          bodySerializer: (text) => text,
        });
        return answer.data;
      } catch (error) {
        if (!(error instanceof ApiError) || error.code !== 'rate_limited' || waits === MAX_WAITS) throw error;
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
    }
  }
}
