import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account } from './parents';
import { tabSearch } from './tab-search';
import { connectionsSearch } from '../connections/search';

const connections = createRoute({
  getParentRoute: () => account,
  path: '/connections',
  staticData: { crumb: { text: 'Connections' } },
  validateSearch: connectionsSearch,
  component: lazyRouteComponent(() => import('../connections/ConnectionsPage'), 'ConnectionsPage'),
});

const edgeSites = createRoute({
  getParentRoute: () => account,
  path: '/edge-sites',
  staticData: { crumb: { text: 'Edge sites' } },
});

const edgeSiteList = createRoute({
  getParentRoute: () => edgeSites,
  path: '/',
  component: lazyRouteComponent(() => import('../edge-sites/EdgeSitesPage'), 'EdgeSitesPage'),
});

const edgeSite = createRoute({
  getParentRoute: () => edgeSites,
  path: '/$site',
  staticData: { crumb: { text: 'Site', named: true } },
  component: lazyRouteComponent(() => import('../edge-sites/EdgeSitePage'), 'EdgeSitePage'),
});

const mqtt = createRoute({
  getParentRoute: () => account,
  path: '/mqtt',
  staticData: { crumb: { text: 'MQTT' } },
});

const mqttDevice = createRoute({
  getParentRoute: () => mqtt,
  path: '/devices/$device',
  staticData: { crumb: { text: 'Device', named: true } },
  component: lazyRouteComponent(() => import('../mqtt/DevicePage'), 'DevicePage'),
});

const mqttTabs = createRoute({
  getParentRoute: () => mqtt,
  path: '/',
  validateSearch: tabSearch('sessions', 'retained', 'queue', 'dead-letters'),
  component: lazyRouteComponent(() => import('../mqtt/MqttPage'), 'MqttPage'),
});

/** The routes below an account. */
export const linkRoutes = [
  connections,
  mqtt.addChildren([mqttTabs, mqttDevice]),
  edgeSites.addChildren([edgeSiteList, edgeSite]),
] as const;
