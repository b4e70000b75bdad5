import { fireEvent, screen, waitFor } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { addSchemas } from '../../testing/responses/schemas';
import { IDS } from '../../testing/seed';

const open = (path: string) => renderApp(`/accounts/${IDS.account}${path}`, addSchemas(freightState()));
const textOf = async (label: string) => (await screen.findByLabelText(label)).textContent;
const fill = async (label: string, value: string) =>
  fireEvent.change(await screen.findByLabelText(label), { target: { value } });

it('compares a version with the one before, or with a chosen one', async () => {
  open('/schemas/orders-value');
  expect((await textOf('Changes from version 2 to 3')).match(/^\+.*"name"/gm)).toHaveLength(1);
  await fill('Compare with', '1');
  expect((await textOf('Changes from version 1 to 3')).match(/^\+.*"name"/gm)).toHaveLength(2);
});

it.each([true, false])('copies the latest version as Terraform (own settings: %s)', async (own) => {
  const { api, user } = open('/schemas/orders-value?version=1');
  if (!own) api.faults.push({ method: 'GET', path: /config/, status: 404, code: 'not_found', detail: 'No settings.' });
  await user.click(await screen.findByLabelText('Copy schema orders-value as Terraform'));
  const dialog = await screen.findByRole('dialog');
  expect(dialog.textContent).toMatch(/resource "penstock_schema".*note/s);
  expect(dialog.textContent.includes('"BACKWARD"')).toBe(own);
});

it('shows the line of a mistake, then registers a name with a slash in the guessed format', async () => {
  const { api, state, user } = open('/schemas/~new');
  api.faults.push({
    method: 'POST',
    path: /versions$/,
    status: 422,
    code: 'validation_failed',
    detail: 'Unexpected word.',
    more: { params: { line: 2 } },
  });
  await fill('Name', ' common/money.proto ');
  await fill('Schema text', '// Money\nmesage Money {}');
  await user.click(screen.getByText('Register schema', { selector: 'button' }));
  expect(await textOf('Around line 2')).toMatch(/^> +2 +mesage/m);

  api.faults = [];
  await fill('Schema text', 'message Money {}');
  await user.click(screen.getByText('Register schema', { selector: 'button' }));
  expect(await textOf('Text of version 1')).toBe('message Money {}');
  expect(state.schemas.at(-1)).toMatchObject({ subject: 'common/money.proto', schemaType: 'PROTOBUF' });
});

it('tries a binding without saving it, and adds it beside the others', async () => {
  const { state, user } = open('/streams/ORDERS?tab=schemas');
  const bindings = () => state.streams.get('ORDERS')?.bindings;
  await user.click(await screen.findByText('Add binding'));
  await fill('Subject filter', 'orders.eu.*');
  await screen.findByText('It overlaps the binding of orders.*.created.');
  await fill('Subject filter', 'orders.*.paid');
  await fill('Schema name', 'orders-value');
  await user.click(screen.getByText('Try on stored messages'));
  await screen.findByText('1 of 40 messages failed');
  expect(bindings()).toHaveLength(1);

  await fill('Version', ' V2 ');
  await waitFor(() => expect(screen.queryByText('1 of 40 messages failed')).toBeNull());
  await user.click(screen.getByText('Save binding'));
  await screen.findByText('Binding saved.');
  expect(bindings()).toMatchObject([{ filter: 'orders.*.created' }, { filter: 'orders.*.paid', version: '2' }]);
});

it('shows a decoded message with all its digits, and its stored bytes on request', async () => {
  const { user } = open('/streams/ORDERS');
  expect(await textOf('Payload as Decoded')).toContain('"id": 9007199254740993');
  await user.click(screen.getByText('Hex'));
  expect(await textOf('Payload as Hex')).toContain('00 00 00 00 01 82');
});
