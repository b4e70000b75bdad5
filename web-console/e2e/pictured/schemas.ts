import { addSchemas } from '../../testing/responses/schemas';
import { A, opens, type Shot } from './shot';

const before: Shot['before'] = (api) => addSchemas(api.state);

export const SCHEMAS: readonly Shot[] = [
  { name: 'schemas', path: `${A}/schemas`, before },
  { name: 'schema', path: `${A}/schemas/orders-value`, before },
  { name: 'schema-settings', path: `${A}/schemas/orders-value`, before, act: opens('Schema settings') },
  {
    name: 'schema-incompatible',
    path: `${A}/schemas/~new?name=orders-value`,
    before,
    act: async (page) => {
      await page.getByRole('button', { name: 'Check only' }).click();
      await page.getByRole('alert').waitFor();
      await page.getByRole('button', { name: /^Add a reference/ }).click();
    },
  },
  { name: 'schema-bindings', path: `${A}/streams/ORDERS?tab=schemas`, before },
  {
    name: 'schema-trial',
    path: `${A}/streams/ORDERS?tab=schemas`,
    before,
    act: async (page) => {
      await opens('Edit the binding of orders.*.created')(page);
      await page.getByRole('button', { name: 'Try on stored messages' }).click();
      await page.getByText('Sequence 7').waitFor();
    },
  },
  { name: 'schema-decoded', path: `${A}/streams/ORDERS`, before },
];
