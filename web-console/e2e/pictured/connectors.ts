import { idOf } from '../../testing/ids';
import { addConnectors, CONNECTOR } from '../../testing/responses/connectors';
import { A, type Shot } from './shot';

const before: Shot['before'] = (api) => addConnectors(api.state);

export const CONNECTORS: readonly Shot[] = [
  { name: 'map', path: `${A}/map`, before },
  { name: 'stream-relations', path: `${A}/streams/ORDERS?tab=relations`, before },
  { name: 'connectors', path: `${A}/connectors`, before },
  { name: 'connector-create', path: `${A}/connectors/~new`, state: 'fresh' },
  { name: 'connector', path: `${A}/connectors/${CONNECTOR.id}`, before },
  {
    name: 'connector-retries',
    path: `${A}/connectors/${idOf('conn', '2')}/edit`,
    before: (api) => {
      const { connectors } = addConnectors(api.state);
      Object.assign(connectors[1] ?? {}, { on_error: 'dead_letter', dead_letter_subject: 'dead.erp' });
    },
    act: async (page) => void (await page.getByLabel('Concurrent requests').selectOption('16')),
  },
  {
    name: 'connector-edit',
    path: `${A}/connectors/${CONNECTOR.id}/edit`,
    before,
    act: (page) => page.getByText('Certificates', { exact: true }).click(),
  },
];
