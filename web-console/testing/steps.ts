// What a person does on a page. Controls are found by their words, which is much quicker than by role.
import { fireEvent, waitFor } from '@testing-library/react';
import { expect, vi } from 'vitest';
import type { TestingApi } from './api';
import { DOCUMENT, matchPath, requestViolationsOf } from './contract';
import type { renderApp } from './render-app';

type Words = string | RegExp;

const until = <T>(holds: () => T): Promise<T> => waitFor(holds, { interval: 5 });
const textOf = (element: Element) => element.textContent.replace(/\s+/g, ' ').trim();

/** The last one in a dialog, or else in a menu, or else on the page. */
function last(selector: string, words: Words): HTMLElement {
  const named = [...document.querySelectorAll<HTMLElement>(selector)].filter((element) => {
    const name = element.getAttribute('aria-label') ?? textOf(element).replace(/ ?optional$/, '');
    return typeof words === 'string' ? name === words : words.test(name);
  });
  const within = (role: string) => named.findLast((element) => element.closest(`[role=${role}]`));
  const found = within('dialog') ?? within('menu') ?? named.at(-1);
  if (!found) throw new Error(`No ${selector} is called ${words}.`);
  return found;
}

const isBlocked = (words: Words): boolean => last('button, a', words).getAttribute('aria-disabled') === 'true';

export const expectBlocked = (words: Words, blocked = true): Promise<void> =>
  until(() => expect(isBlocked(words), `${words} is blocked`).toBe(blocked));

async function click(selector: string, words: Words): Promise<void> {
  const free = () => {
    const button = last(selector, words);
    if (button.getAttribute('aria-disabled') === 'true') throw new Error(`${words} is blocked.`);
    return button;
  };
  await until(free);
  fireEvent.click(free());
}

export const press = (words: Words): Promise<void> => click('button, a', words);

/** Presses a button of a dialog. */
export const submit = (words: Words): Promise<void> => click('[role=dialog] button', words);

async function field(label: Words): Promise<HTMLInputElement> {
  const found = await until(() => last('label, input[aria-label], select[aria-label]', label));
  return (found instanceof HTMLLabelElement ? found.control : found) as HTMLInputElement;
}

export async function fill(label: Words, value: string): Promise<void> {
  fireEvent.change(await field(label), { target: { value } });
}

export async function tick(label: Words): Promise<void> {
  fireEvent.click(await field(label));
}

/** Types the name that a destructive dialog asks for, and presses Enter. */
export async function confirm(name: string): Promise<void> {
  const input = await field(`Type ${name} to go on`);
  fireEvent.change(input, { target: { value: name } });
  fireEvent.submit(input.form as HTMLFormElement);
}

/** Waits until the page, or the parts of it that a selector finds, has the text. */
export const see = (text: string, selector = 'body'): Promise<void> =>
  until(() => expect([...document.querySelectorAll(selector)].map(textOf).join('\n')).toContain(text));

export const closed = (): Promise<void> => until(() => expect(document.querySelector('[role=dialog]')).toBeNull());

/** Takes the oldest write that is not checked yet. Its body and headers must also fit the API document. */
export async function expectSent(api: TestingApi, call: string, body?: unknown, ifMatch?: string): Promise<void> {
  await until(() => expect(api.writes, `a write for ${call}`).not.toEqual([]));
  const [{ method, address, headers, body: sent }] = api.writes.splice(0, 1) as [TestingApi['writes'][number]];
  expect([`${method} ${address}`, sent, headers.get('if-match') ?? undefined]).toEqual([call, body, ifMatch]);
  if (sent === undefined) return;
  const { path } = matchPath(address.replace(/\?.*/, ''));
  const [type = ''] = Object.keys(DOCUMENT.paths[path][method.toLowerCase()].requestBody.content);
  expect(requestViolationsOf(method, path, type, sent)).toEqual([]);
}

/** Takes each permission away in turn: just the buttons that need it are blocked. All are given back at the end. */
export async function expectNeeds(
  { state, client }: ReturnType<typeof renderApp>,
  needs: [Words, ...string[]][],
): Promise<void> {
  const all: string[] = DOCUMENT.components.schemas.Permission.enum;
  const buttons = needs.map(([words]) => words);
  await until(() => expect(buttons.filter(isBlocked)).toEqual([]));
  for (const lacking of [...new Set(needs.flatMap(([, ...permissions]) => permissions)), null]) {
    state.access.permissions = lacking ? all.filter((permission) => permission !== lacking) : null;
    await client.invalidateQueries({ queryKey: ['principal'] });
    const blocked = needs
      .filter(([, ...permissions]) => lacking && permissions.includes(lacking))
      .map(([words]) => words);
    await until(() => expect(buttons.filter(isBlocked), `blocked without ${lacking}`).toEqual(blocked));
  }
}

/** Catches what the page hands to the browser as a download. */
export function downloads(): { name: string; data: Blob }[] {
  const saved: { name: string; data: Blob }[] = [];
  const made = vi.spyOn(URL, 'createObjectURL').mockReturnValue('blob:saved');
  vi.spyOn(HTMLAnchorElement.prototype, 'click').mockImplementation(function (this: HTMLAnchorElement) {
    saved.push({ name: this.download, data: made.mock.lastCall?.[0] as Blob });
  });
  return saved;
}
