import { expect, type Tenant } from './tenants.ts';
import { addresses } from './stack.ts';

/** A program with an API token, which can read answers as they come. */
export class Program {
  constructor(
    private readonly account: string,
    private readonly secret: string,
    private readonly tokenId: string,
  ) {}

  static async of(who: Tenant, scopes: string[]): Promise<Program> {
    const { organization_id } = await who.call<{ organization_id: string }>('GET', `/accounts/${who.account}`);
    const name = `test-${crypto.randomUUID().slice(0, 8)}`;
    const made = await who.call<{ secret: string; token: { id: string } }>('POST', '/me/tokens', {
      name,
      scopes,
      organization_id,
    });
    return new Program(who.account, made.secret, made.token.id);
  }

  async revoke(owner: Tenant): Promise<void> {
    const { csrf_token } = await owner.call<{ csrf_token: string }>('GET', '/me');
    const headers = { 'X-CSRF-Token': csrf_token, Origin: addresses().console };
    await expect(await owner.page.request.delete(`${addresses().api}/me/tokens/${this.tokenId}`, { headers })).toBeOK();
  }

  /** A call below the account. */
  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = { Authorization: `Bearer ${this.secret}`, ...(init.headers as object) };
    return fetch(`${addresses().api}/accounts/${this.account}${path}`, { ...init, headers });
  }

  post(path: string, body: object): Promise<Response> {
    return this.fetch(path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'Content-Type': 'application/json' },
    });
  }

  /** The rows of all pages of a list. */
  async all<Row>(path: string, query: Record<string, string>): Promise<Row[]> {
    const rows: Row[] = [];
    for (let after: string | null = ''; after !== null;) {
      const parameters = new URLSearchParams({ ...query, ...(after ? { 'page[after]': after } : {}) });
      const page: { data: Row[]; page: { next: string | null } } = await json(
        await this.fetch(`${path}?${parameters}`),
      );
      rows.push(...page.data);
      after = page.page.next;
    }
    return rows;
  }

  /** Answers once the tail has sent its first line. */
  async tail(path: string): Promise<Tail> {
    const controller = new AbortController();
    const answer = await this.fetch(path, { signal: controller.signal });
    if (!answer.ok || !answer.body) throw new Error(await answer.text());
    const tail = new Tail(controller);
    tail.read(answer.body).catch((error: unknown) => expect(controller.signal.aborted, String(error)).toBe(true));
    await expect.poll(() => tail.last).toBeDefined();
    return tail;
  }
}

export async function json<T>(answer: Response): Promise<T> {
  const text = await answer.text();
  expect(answer.ok, text).toBe(true);
  return JSON.parse(text) as T;
}

export interface Shown {
  seq: string | null;
  subject: string;
  headers: Record<string, string[]>;
  payload: { encoding: string; data: string };
}

interface Line {
  data: Shown[];
  shown: number;
  dropped: number;
  removed: number;
  end: { code: string } | null;
}

export class Tail {
  readonly messages: Shown[] = [];
  last: Line | undefined;

  constructor(private readonly controller: AbortController) {}

  async read(body: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    let rest = '';
    for await (const piece of body) {
      const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        this.last = JSON.parse(line) as Line;
        this.messages.push(...this.last.data);
      }
    }
  }

  /** Shown and dropped together. */
  get counted(): number {
    return this.messages.length + (this.last?.dropped ?? 0);
  }

  stop(): void {
    this.controller.abort();
  }
}
