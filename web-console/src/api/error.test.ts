import { afterEach, expect, it, vi } from 'vitest';
import { api } from './client';
import { asApiError, fromProblem } from './error';

afterEach(() => void vi.unstubAllGlobals());

const failure = (answer: () => Promise<Response>) => {
  vi.stubGlobal('fetch', answer);
  return api.GET('/v1/me', { baseUrl: 'http://console.test' }).catch((error: unknown) => error);
};

it('tells a lost network from a call that was given up', async () => {
  expect(await failure(() => Promise.reject(new TypeError('Failed to fetch')))).toMatchObject({
    isOffline: true,
    retryable: true,
    code: 'no_answer',
  });
  expect(await failure(() => Promise.reject(new DOMException('', 'AbortError')))).toMatchObject({ name: 'AbortError' });
});

it.each([
  [499, false],
  [500, true],
])('makes an error of the page of a proxy with status %d', async (status, retryable) => {
  const page = new Response('<html>', { status, headers: { 'content-type': 'text/html', 'x-request-id': 'req_1' } });
  expect(await failure(() => Promise.resolve(page))).toMatchObject({
    code: `http_${status}`,
    requestId: 'req_1',
    retryable,
    isOffline: false,
  });
});

it('believes a problem that says whether to try again, and never repeats a fault of the console', () => {
  expect(fromProblem(503, { retryable: false }, null).retryable).toBe(false);
  expect(fromProblem(429, { retryable: true }, null).retryable).toBe(true);
  expect(asApiError(new Error('x'))).toMatchObject({ message: 'x', retryable: false });
});

it('puts the reason of a nested field at the control of its top-level field', () => {
  const invalid_parameters = ['subjects[1]', 'mirror.name', 'unknown'].map((field) => ({
    field,
    rule: 'invalid',
    source: 'body' as const,
    reason: `${field} is wrong`,
  }));
  expect(fromProblem(422, { invalid_parameters }, null).reasonsAt({ subjects: 'list', mirror: 'origin' })).toEqual({
    list: 'subjects[1] is wrong',
    origin: 'mirror.name is wrong',
  });
});

it('gives the console’s remedy for something deleted, and support the API’s', () => {
  const detail = 'It is deleted. POST /v1/accounts/a/streams/S/actions/restore brings it back.';
  const gone = fromProblem(410, { code: 'deleted_recoverable', detail }, null);
  expect(gone.message).toBe('It is deleted. Restore it under Settings, Deleted streams and buckets.');
  expect(gone.forSupport).toContain(detail);
  const account = { code: 'deleted_recoverable', detail: 'The account is deleted. POST it.' } as const;
  expect(fromProblem(410, account, null).message).toBe('The account is deleted. Restore it in its Settings.');
  const taken = { code: 'already_exists', detail: 'Taken.' } as const;
  expect(fromProblem(409, taken, null).message).toBe('Taken.');
  expect(fromProblem(409, { ...taken, params: { recoverable: true } }, null).message).toMatch(/good under Settings/);
});
