import { createHash } from 'node:crypto';
import { fireEvent } from '@testing-library/react';
import { expect, it, onTestFinished, vi } from 'vitest';
import { item, makeKv, makeObjects } from '../../testing/access-state';
import { page } from '../../testing/call';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { CSRF } from '../../testing/responses/session';
import { emptyState } from '../../testing/seed';
import { confirm, downloads, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

const digestOf = (text: string) => `sha-256=:${createHash('sha256').update(text).digest('base64')}:`;

function open(path: string) {
  const state = emptyState();
  state.access.objects.set('files', makeObjects('files', {}, [item('a&b.txt', 3, Date.now())], Date.now()));
  state.access.kv.set('settings', makeKv('settings', {}, { fee: '1' }, Date.now()));
  return renderOrders(path, {}, state);
}

/** Stands in for XMLHttpRequest, and accepts every upload. */
function uploads() {
  const sent: Record<string, string>[] = [];
  const original = XMLHttpRequest;
  onTestFinished(() => void vi.stubGlobal('XMLHttpRequest', original));
  vi.stubGlobal(
    'XMLHttpRequest',
    class {
      readonly status = 200;
      readonly upload = {};
      private readonly request: Record<string, string> = {};
      onload?: () => void;
      abort = () => undefined;
      open = (method: string, url: string) => (this.request.call = `${method} ${url}`);
      setRequestHeader = (name: string, value: string) => (this.request[name] = value);
      send() {
        sent.push(this.request);
        this.onload?.();
      }
    },
  );
  return sent;
}

it('uploads a file with its digest, and replaces an object only after asking', async () => {
  const app = open('/objects/files');
  const sent = uploads();
  app.api.answer('GET', /items\/-$/, item('a&b.txt', 3, Date.now()));
  app.api.refuse('GET', /items\/-$/, 404, 'not_found', 'No such object.', ({ query }) => query.name !== 'a&b.txt');
  await expectNeeds(app, [
    ['Upload object', 'messages:write'],
    ['Edit', 'objects:write'],
    ['More actions: delete', 'objects:write'],
  ]);
  const choose = () =>
    fireEvent.change(document.querySelector('input[type=file]') as Element, {
      target: { files: [new File(['new'], 'a&b.txt')] },
    });
  choose();
  await fill('Name', 'c.txt');
  expect(sent).toEqual([]);
  await submit('Upload object');
  await see('Object c.txt uploaded and verified.');
  choose();
  await submit('Replace object');
  await see('Object a&b.txt uploaded and verified.');
  const headers = { 'Content-Type': 'application/octet-stream', 'Repr-Digest': digestOf('new'), 'X-CSRF-Token': CSRF };
  const queries = ['name=c.txt&create_only=true', 'name=a%26b.txt&create_only=false'];
  expect(sent).toEqual(
    queries.map((query) => ({ call: `PUT ${ACCOUNT_API}/objects/files/contents/-?${query}`, ...headers })),
  );
});

it('saves an object only when it fits its digest', async () => {
  const { api } = open('/objects/files');
  const saved = downloads();
  const contents = ['ab', 'abc'];
  api.answer('GET', /contents/, () => new Response(contents.shift(), { headers: { 'Repr-Digest': digestOf('abc') } }));
  await press(/^Download/);
  await see('did not arrive whole');
  expect(saved).toEqual([]);
  await press(/^Download/);
  await expect.poll(() => saved[0]?.data.text()).toBe('abc');
});

it('finds keys that begin with a text before those that contain it, each once', async () => {
  const { api } = open('/kv/settings');
  const keys = (...names: string[]) => page(names.map((key) => ({ key, revisions: '1' })));
  api.amend('GET', /entries$/, keys('eu.rate'), ({ query }) => query.prefix === 'eu');
  api.amend('GET', /entries$/, keys('a.eu', 'eu.rate'), ({ query }) => query.contains === 'eu');
  await fill('Filter keys', 'eu');
  await see('a.eu', 'tbody');
  expect([...document.querySelectorAll('tbody tr')].map((row) => /eu\.rate|a\.eu/.exec(row.textContent)?.[0])).toEqual([
    'eu.rate',
    'a.eu',
  ]);
});

it.each(['kv/settings', 'objects/files'])('deletes the bucket %s, and takes that back', async (path) => {
  const { api } = open(`/${path}`);
  api.answer('DELETE', /kv|objects/, { restorable_until: '2030-01-01T00:00:00Z' });
  api.answer('POST', /restore$/);
  await press('More actions: delete');
  await press('Delete bucket');
  await see('It can be restored with its contents');
  await confirm(path.replace(/.*\//, ''));
  await expectSent(api, `DELETE ${ACCOUNT_API}/${path}`, undefined, '"v1"');
  await press('Undo');
  await expectSent(api, `POST ${ACCOUNT_API}/${path}/actions/restore`);
});
