import { createRoute, lazyRouteComponent, redirect } from '@tanstack/react-router';

import { STATES } from '../billing/model/standing';
import { usageSearch } from '../billing/model/usage-search';
import { root } from '../root-route';
import type { TenantOrder, TenantState } from '../staff/api';
import { peopleRoutes } from './organisation';
import { org } from './parents';

const limits = createRoute({
  getParentRoute: () => org,
  path: '/limits',
  staticData: { crumb: { text: 'Limits' } },
  component: lazyRouteComponent(() => import('../billing/LimitsPage'), 'LimitsPage'),
});

const projects = createRoute({
  getParentRoute: () => org,
  path: '/projects',
  staticData: { crumb: { text: 'Projects' } },
  component: lazyRouteComponent(() => import('../projects/ProjectsPage'), 'ProjectsPage'),
});

const signIn = createRoute({
  getParentRoute: () => org,
  path: '/sign-in',
  staticData: { crumb: { text: 'Sign-in security' } },
  component: lazyRouteComponent(() => import('../sign-in/SignInPage'), 'SignInPage'),
});

const billing = createRoute({
  getParentRoute: () => org,
  path: '/billing',
  staticData: { crumb: { text: 'Billing' } },
});

const month = createRoute({
  getParentRoute: () => billing,
  path: '/',
  component: lazyRouteComponent(() => import('../billing/MonthPage'), 'MonthPage'),
});

const usage = createRoute({
  getParentRoute: () => billing,
  path: '/usage',
  staticData: { crumb: { text: 'Usage' } },
  validateSearch: usageSearch,
  component: lazyRouteComponent(() => import('../billing/UsagePage'), 'UsagePage'),
});

const plan = createRoute({
  getParentRoute: () => billing,
  path: '/plan',
  staticData: { crumb: { text: 'Plan' } },
  component: lazyRouteComponent(() => import('../billing/PlanPage'), 'PlanPage'),
});

const budgets = createRoute({
  getParentRoute: () => billing,
  path: '/budgets',
  staticData: { crumb: { text: 'Budgets' } },
  component: lazyRouteComponent(() => import('../billing/BudgetsPage'), 'BudgetsPage'),
});

const invoices = createRoute({
  getParentRoute: () => billing,
  path: '/invoices',
  staticData: { crumb: { text: 'Invoices' } },
});

const invoiceList = createRoute({
  getParentRoute: () => invoices,
  path: '/',
  component: lazyRouteComponent(() => import('../billing/InvoicesPage'), 'InvoicesPage'),
});

const invoice = createRoute({
  getParentRoute: () => invoices,
  path: '/$invoice',
  staticData: { crumb: { text: 'Invoice', named: true } },
  component: lazyRouteComponent(() => import('../billing/InvoicePage'), 'InvoicePage'),
});

const details = createRoute({
  getParentRoute: () => billing,
  path: '/details',
  staticData: { crumb: { text: 'Details' } },
  component: lazyRouteComponent(() => import('../billing/DetailsPage'), 'DetailsPage'),
});

const orgHome = createRoute({
  getParentRoute: () => org,
  path: '/',
  beforeLoad: ({ params }) => {
    throw redirect({ to: '/orgs/$org/projects', params, replace: true });
  },
});

export const orgRoutes = org.addChildren([
  projects,
  orgHome,
  ...peopleRoutes,
  limits,
  signIn,
  billing.addChildren([month, usage, plan, budgets, invoices.addChildren([invoiceList, invoice]), details]),
]);

const staff = createRoute({
  getParentRoute: () => root,
  path: '/staff',
  component: lazyRouteComponent(() => import('../staff/StaffArea'), 'StaffArea'),
});

const staffHome = createRoute({
  getParentRoute: () => staff,
  path: '/',
  beforeLoad: () => {
    throw redirect({ to: '/staff/tenants', replace: true });
  },
});

const tenants = createRoute({
  getParentRoute: () => staff,
  path: '/tenants',
  staticData: { crumb: { text: 'Tenants' } },
});

const tenantList = createRoute({
  getParentRoute: () => tenants,
  path: '/',
  validateSearch: (search: Record<string, unknown>): { q?: string; state?: TenantState; sort?: TenantOrder } => ({
    q: search.q === undefined || search.q === '' ? undefined : String(search.q),
    state: ([...Object.keys(STATES), 'closed'] as TenantState[]).find((state) => state === search.state),
    sort: (['traffic', 'storage', 'activity', 'idle'] as const).find((sort) => sort === search.sort),
  }),
  component: lazyRouteComponent(() => import('../staff/TenantsPage'), 'TenantsPage'),
});

const tenant = createRoute({
  getParentRoute: () => tenants,
  path: '/$org',
  staticData: { crumb: { text: 'Tenant', named: true } },
  component: lazyRouteComponent(() => import('../staff/TenantPage'), 'TenantPage'),
});

const person = createRoute({
  getParentRoute: () => staff,
  path: '/people/$person',
  staticData: { crumb: { text: 'Person', named: true } },
  component: lazyRouteComponent(() => import('../staff/PersonPage'), 'PersonPage'),
});

const approvals = createRoute({
  getParentRoute: () => staff,
  path: '/approvals',
  staticData: { crumb: { text: 'Approvals' } },
  component: lazyRouteComponent(() => import('../staff/ApprovalsPage'), 'ApprovalsPage'),
});

const capacity = createRoute({
  getParentRoute: () => staff,
  path: '/capacity',
  staticData: { crumb: { text: 'Capacity' } },
  component: lazyRouteComponent(() => import('../staff/CapacityPage'), 'CapacityPage'),
});

const balancer = createRoute({
  getParentRoute: () => staff,
  path: '/balancer',
  staticData: { crumb: { text: 'Balancer' } },
  component: lazyRouteComponent(() => import('../staff/BalancerPage'), 'BalancerPage'),
});

const tenantInvoice = createRoute({
  getParentRoute: () => tenants,
  path: '/$org/invoices/$invoice',
  staticData: { crumb: { text: 'Invoice', named: true } },
  component: lazyRouteComponent(() => import('../staff/TenantInvoicePage'), 'TenantInvoicePage'),
});

const allInvoices = createRoute({
  getParentRoute: () => staff,
  path: '/invoices',
  staticData: { crumb: { text: 'Invoices' } },
  component: lazyRouteComponent(() => import('../staff/AllInvoicesPage'), 'AllInvoicesPage'),
});

const books = createRoute({
  getParentRoute: () => staff,
  path: '/books',
  staticData: { crumb: { text: 'Books' } },
  component: lazyRouteComponent(() => import('../staff/BooksPage'), 'BooksPage'),
});

const reconciliation = createRoute({
  getParentRoute: () => staff,
  path: '/reconciliation',
  staticData: { crumb: { text: 'Reconciliation' } },
  component: lazyRouteComponent(() => import('../staff/ReconciliationPage'), 'ReconciliationPage'),
});

const audit = createRoute({
  getParentRoute: () => staff,
  path: '/audit',
  staticData: { crumb: { text: 'Audit log' } },
  component: lazyRouteComponent(() => import('../staff/StaffAuditPage'), 'StaffAuditPage'),
});

export const staffRoutes = staff.addChildren([
  staffHome,
  tenants.addChildren([tenantList, tenant, tenantInvoice]),
  person,
  approvals,
  capacity,
  balancer,
  allInvoices,
  books,
  reconciliation,
  audit,
]);
