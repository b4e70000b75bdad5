import { useBillingList, useBillingQuery } from '../billing/billing-query';
import { api, body } from '../api/client';
import type { components, operations } from '../api/schema';

export type Books = components['schemas']['Books'];
export type PendingCredit = components['schemas']['PendingCredit'];
export type ReceivedPayment = components['schemas']['ReceivedPayment'];
export type TenantInvoice = components['schemas']['TenantInvoice'];
export type InvoiceFilter = NonNullable<operations['listAllInvoices']['parameters']['query']>;
export type Report = 'documents' | 'tax' | 'receivables' | 'ledger';

/** Billing fills in what is left out. `to` is exclusive. */
export interface Selection {
  currency?: string;
  from?: string;
  to?: string;
}

export function useAllInvoices(filter: InvoiceFilter) {
  return useBillingList(['all-invoices', filter], (page) =>
    api.GET('/v1/staff/invoices', { params: { query: { ...filter, ...page } } }),
  );
}

/** The ids of a tenant's overdue invoices, by billing's clock. */
export function useOverdue(org: string): ReadonlySet<string> {
  return new Set(useAllInvoices({ org_id: org, status: 'overdue' }).data?.map(({ invoice }) => invoice.id));
}

export function usePendingCredits() {
  return useBillingList(['pending-credits'], (query) => api.GET('/v1/staff/pending-credits', { params: { query } }));
}

export function useBillingHold() {
  return useBillingQuery(['billing-hold'], () => api.GET('/v1/staff/billing-hold'));
}

export function useTenantInvoice(org: string, invoice: string) {
  return useBillingQuery(['tenant-invoice', org, invoice], () =>
    api.GET('/v1/staff/tenants/{org}/invoices/{invoice}', { params: { path: { org, invoice } } }),
  );
}

export async function readTenantInvoiceFile(org: string, invoice: string, format: 'pdf' | 'csv'): Promise<Blob> {
  const headers = { Accept: `${format === 'pdf' ? 'application/pdf' : 'text/csv'}, application/problem+json` };
  const params = { path: { org, invoice } };
  return body(
    await api.GET(`/v1/staff/tenants/{org}/invoices/{invoice}/${format}`, { params, headers, parseAs: 'blob' }),
  );
}

export function useTenantPayments(org: string) {
  return useBillingList(['tenant-payments', org], (query) =>
    api.GET('/v1/staff/tenants/{org}/payments', { params: { path: { org }, query } }),
  );
}

export function useBooks(query: Selection) {
  return useBillingQuery(['books', query], () => api.GET('/v1/staff/books', { params: { query } }));
}

/** Reads every part of an export. A part that fails fails the whole, so no file is cut short. */
export async function readExport(report: Report, selection: Selection): Promise<Blob> {
  const texts: string[] = [];
  let after: string | undefined;
  do {
    const part = body(await api.GET('/v1/staff/books/export', { params: { query: { report, ...selection, after } } }));
    texts.push(part.text);
    after = part.next ?? undefined;
  } while (after);
  return new Blob(texts, { type: 'text/csv' });
}
