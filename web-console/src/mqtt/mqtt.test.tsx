import { fireEvent, screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { PASSWORD } from '../../testing/responses/mqtt';
import { IDS } from '../../testing/seed';

const open = (search = '') => renderApp(`/accounts/${IDS.account}/mqtt${search}`, freightState());
const dialog = async () => within(await screen.findByRole('dialog'));
const fill = (label: string | RegExp, value: string) =>
  fireEvent.change(screen.getByLabelText(label), { target: { value } });

it('adds a device with pasted topics, and copies a command whose password stays hidden', async () => {
  const { api, user } = open();
  await user.click(await screen.findByText('Add device'));
  await user.type(await screen.findByLabelText('Name'), ' oven ');
  fill(/^May publish to/, 'plant.>');
  screen.getByText(/looks like a NATS subject/);
  fill(/^May publish to/, '\ufeffPlant/+/heat \r\n\r\n"a/#", a/#');
  await user.click((await dialog()).getByRole('button', { name: 'Add device' }));
  await user.click(await screen.findByLabelText('Copy command'));

  expect(api.state.mqtt.devices.at(-1)).toMatchObject({
    name: 'oven',
    publish: ['Plant/+/heat', 'a/#'],
    subscribe: ['commands/oven/#'],
  });
  expect(await navigator.clipboard.readText()).toContain(`-P ${PASSWORD} `);
  expect(document.body.innerHTML).not.toContain(PASSWORD.slice(0, 12));
});

it('changes the topics of a device in place', async () => {
  const { api, user } = open();
  await user.click(await screen.findByLabelText('More actions: press-7'));
  await user.click(await screen.findByText('Edit topics'));
  await dialog();
  fill(/^May subscribe to/, ' z2m/Living Room/# \n');
  await user.click(screen.getByText('Save topics'));
  await screen.findByText('Topics of press-7 saved.');
  expect(api.state.mqtt.devices).toMatchObject([
    { publish: ['plant/press-7/#', 'alarms/+/press-7'], subscribe: ['z2m/Living Room/#'] },
  ]);
});

it('leads from a session to its device, which shows only its own backlog', async () => {
  const { user } = open('?tab=sessions');
  await user.click(await screen.findByText('press-7', { selector: 'a' }));
  await screen.findByText('Queued messages: 12');
  expect(screen.queryByText('till+3/a&b')).toBeNull();
  await user.click(screen.getByText('Edit topics'));
  await dialog();
  fill(/^May subscribe to/, 'ota/#');
  await user.click(screen.getByText('Save topics'));
  await screen.findByText('ota/#', { selector: 'dd div' });
});

it('removes the session whose client id has characters of a URL', async () => {
  const { api, user } = open('?tab=sessions');
  await user.click(await screen.findByLabelText('Remove session till+3/a&b'));
  expect((await screen.findByText('Queued messages lost')).parentElement?.textContent).toContain('at least 48,000');
  await user.type(await screen.findByLabelText(/to go on/), 'till+3/a&b{Enter}');
  await screen.findByText('Session till+3/a&b removed.');
  expect(api.state.mqtt.sessions.map((session) => session.client_id)).toEqual(['press-7']);
});

it('warns before a smaller queue drops messages, and saves the chosen unit', async () => {
  const { api, user } = open('?tab=queue');
  await user.click(await screen.findByText('Edit queue'));
  await dialog();
  fill('Maximum size', '2');
  screen.getByText('Save and drop messages');
  await user.click(screen.getByText('Refuse new ones'));
  expect(screen.queryByText('Save and drop messages')).toBeNull();
  fill('Unit of maximum size', 'GB');
  await user.click(screen.getByText('Save queue'));
  await screen.findByText('Queue saved.');
  expect(api.state.mqtt.settings.queue_max_bytes).toBe(2e9);
});

it('shows the limit of sessions, and keeps the default size when only the discard policy changes', async () => {
  const { api, user } = open('?tab=queue');
  await screen.findByText('2 of 200 sessions and shared groups');
  await user.click(await screen.findByText('Edit queue'));
  await user.click((await dialog()).getByText('Refuse new ones'));
  await user.click(screen.getByText('Save queue'));
  await screen.findByText('Refuse new ones', { selector: 'dd' });
  expect(api.state.mqtt.settings).toEqual({ queue_max_bytes: null, queue_discard: 'new' });
});
