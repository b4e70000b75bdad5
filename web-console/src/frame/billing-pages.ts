/** The billing pages of an organisation, for their tabs and the palette. */
export const BILLING_PAGES = [
  { to: '/orgs/$org/billing', tab: 'This month', name: 'Billing' },
  { to: '/orgs/$org/billing/usage', tab: 'Usage', name: 'Usage' },
  { to: '/orgs/$org/billing/plan', tab: 'Plan', name: 'Plan' },
  { to: '/orgs/$org/billing/budgets', tab: 'Budgets', name: 'Budgets' },
  { to: '/orgs/$org/billing/invoices', tab: 'Invoices', name: 'Invoices and credits' },
  { to: '/orgs/$org/billing/details', tab: 'Details', name: 'Billing details and payment method' },
] as const;
