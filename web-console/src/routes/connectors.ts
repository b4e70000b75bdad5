import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account } from './parents';

const connectors = createRoute({
  getParentRoute: () => account,
  path: '/connectors',
  staticData: { crumb: { text: 'Connectors' } },
});

const list = createRoute({
  getParentRoute: () => connectors,
  path: '/',
  component: lazyRouteComponent(() => import('../connectors/ConnectorsPage'), 'ConnectorsPage'),
});

const create = createRoute({
  getParentRoute: () => connectors,
  path: '/~new',
  staticData: { crumb: { text: 'Create' } },
  component: lazyRouteComponent(() => import('../connectors/ConnectorCreatePage'), 'ConnectorCreatePage'),
});

const detail = createRoute({
  getParentRoute: () => connectors,
  path: '/$connector',
  staticData: { crumb: { text: 'Connector', named: true } },
  component: lazyRouteComponent(() => import('../connectors/ConnectorPage'), 'ConnectorPage'),
});

const edit = createRoute({
  getParentRoute: () => connectors,
  path: '/$connector/edit',
  staticData: { crumb: { text: 'Edit', named: true } },
  component: lazyRouteComponent(() => import('../connectors/ConnectorEditPage'), 'ConnectorEditPage'),
});

export const connectorRoutes = connectors.addChildren([list, create, detail, edit]);
