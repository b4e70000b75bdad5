import { type Attribute, list, needed, reference, text } from './attributes';

// Billing's answers do not name the organisation, so the page adds `organization_id`.
const organization = reference('organization', 'organization_id');

export const SUBSCRIPTION: readonly Attribute[] = [organization, needed('plan')];

export const BUDGET: readonly Attribute[] = [
  organization,
  needed('name'),
  reference('project', 'project_id', false),
  needed('amount'),
  list('thresholds', { required: true }),
  text('action', { default: 'alert' }),
  list('recipients'),
];

export const BILLING_PROFILE: readonly Attribute[] = [
  organization,
  ...[
    'legal_name',
    'address_line1',
    'address_line2',
    'postal_code',
    'city',
    'region',
    'country',
    'tax_id',
    'po_number',
  ].map((name) => text(name)),
  list('emails'),
  text('currency'),
];
