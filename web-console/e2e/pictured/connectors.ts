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
    name: 'connector-edit',
    path: `${A}/connectors/${CONNECTOR.id}/edit`,
    before,
    act: (page) => page.getByText('Certificates', { exact: true }).click(),
  },
];
