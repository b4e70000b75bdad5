import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderOrders } from '../../testing/render-app';
import { fill, press, see, submit } from '../../testing/steps';

it('clones the settings of a stream without its subjects and messages', async () => {
  renderOrders('/streams/ORDERS?tab=config');
  await press('Clone stream');
  await see('Its messages are not copied');
  await see('ORDERS_2', 'aside');
  expect(document.querySelector('aside')?.textContent).not.toMatch(/"sources"|Copies the messages|orders\.>/);
});

it('offers the clone among a stream’s actions', async () => {
  const { user } = renderOrders('/streams/ORDERS');
  await user.click(await screen.findByLabelText(/^More actions/));
  await user.click(await screen.findByRole('menuitem', { name: 'Clone stream' }));
  await see('Its messages are not copied');
});

it('hands pasted JSON to the API as it is, and shows its refusal', async () => {
  const { api } = renderOrders('/streams/~new');
  api.refuse('POST', /streams$/, 409, 'already_exists', 'The name is taken here.');
  await press('Paste JSON');
  await fill('JSON', '\uFEFF{\n\u00a0\u00a0"config": {"name": "ORDERS", "max_age": 3600000000000}}\n');
  await submit('Create stream');
  await see('The name is taken here.', '[role=dialog]');
  expect(api.writes.map(({ body }) => body)).toEqual([{ config: { name: 'ORDERS', max_age: 3600000000000 } }]);
});
