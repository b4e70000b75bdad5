import type { components } from '../api/schema';

type S = components['schemas'];

export type Plan = S['Plan'];
export type PlanMeter = S['PlanMeter'];
export type Standing = S['Standing'];
export type Limits = S['Limits'];
/** What pooled limits, ceilings and rates have in common. */
export type Ceiling = S['PlanRateLimit'];
export type LimitName = S['LimitName'];
export type Excess = S['Excess'];
export type Subscription = S['Subscription'];
export type SubscriptionPreview = S['SubscriptionPreview'];
export type Usage = S['Usage'];
export type UsageSeries = S['UsageSeries'];
export type UsageSummary = S['UsageSummary'];
export type Party = S['Party'];
export type Invoice = S['Invoice'];
export type InvoiceLine = S['InvoiceLine'];
export type InvoiceSummary = S['InvoiceSummary'];
export type BilledHour = S['BilledHour'];
export type Credit = S['Credit'];
export type BillingProfile = S['BillingProfile'];
export type BillingProfilePut = S['BillingProfilePut'];
export type PaymentMethod = S['PaymentMethod'];
export type Budget = S['Budget'];
export type BudgetAction = S['BudgetAction'];
export type BudgetWrite = S['BudgetWrite'];
export type Tenant = S['Tenant'];
export type TenantDetail = S['TenantDetail'];
export type LimitOverride = S['LimitOverride'];
export type Capacity = S['Capacity'];
export type StaffAuditEvent = S['StaffAuditEvent'];
export type OrgLimit = S['Limit'];
