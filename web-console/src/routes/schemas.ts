import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { textOf } from './messages';
import { account } from './parents';
import { nameToSegment, segmentToName } from './route-names';

const versionOf = (given: unknown) => (Number.isInteger(given) ? Number(given) : undefined);

const schemas = createRoute({
  getParentRoute: () => account,
  path: '/schemas',
  staticData: { crumb: { text: 'Schemas' } },
});

const list = createRoute({
  getParentRoute: () => schemas,
  path: '/',
  validateSearch: (search: Record<string, unknown>): { q?: string } => ({ q: textOf(search.q) }),
  component: lazyRouteComponent(() => import('../schemas/SchemasPage'), 'SchemasPage'),
});

const register = createRoute({
  getParentRoute: () => schemas,
  path: '/~new',
  staticData: { crumb: { text: 'Register' } },
  validateSearch: (search: Record<string, unknown>): { name?: string } => ({ name: textOf(search.name) }),
  component: lazyRouteComponent(() => import('../schemas/RegisterPage'), 'RegisterPage'),
});

const detail = createRoute({
  getParentRoute: () => schemas,
  path: '/$schema',
  params: {
    parse: (params) => ({ schema: segmentToName(params.schema) }),
    stringify: (params) => ({ schema: nameToSegment(params.schema) }),
  },
  staticData: { crumb: (params) => ({ text: params.schema ?? '', mono: true }) },
  validateSearch: (search: Record<string, unknown>): { version?: number; compare?: number } => ({
    version: versionOf(search.version),
    compare: versionOf(search.compare),
  }),
  component: lazyRouteComponent(() => import('../schemas/SchemaPage'), 'SchemaPage'),
});

export const schemaRoutes = schemas.addChildren([list, register, detail]);
