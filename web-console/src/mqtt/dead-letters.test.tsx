import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';

const dialog = async () => within(await screen.findByRole('dialog'));

it('sends all dead letters over several calls, and says why one stays', async () => {
  const { api, user } = renderApp(`/accounts/${IDS.account}/mqtt`, freightState());
  await user.click(await screen.findByText('3 dead letters'));
  await user.click(await screen.findByText('Send all again'));
  await user.click((await dialog()).getByText('Send'));
  await screen.findByText('1 sent, 1 refused again');
  screen.getByText('The broker refused: schema violation.');
  expect(api.state.mqtt.deadLetters.map((letter) => letter.seq)).toEqual(['3', '2']);
});

it('warns before it sends what a device may not publish', async () => {
  const { api, user } = renderApp(`/accounts/${IDS.account}/mqtt?tab=dead-letters`, freightState());
  await user.click(await screen.findByLabelText('Send again: doors/1'));
  await screen.findByText('The device was not allowed to publish this');
  await user.click((await dialog()).getByText('Send'));
  await screen.findByText('1 message sent again.');
  expect(api.state.mqtt.deadLetters.map((letter) => letter.seq)).toEqual(['2', '1']);
});
