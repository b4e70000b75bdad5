import type { BillingProfile, BillingProfilePut } from '../billing-types';
import { readEmails } from '../../lib/typed/lists';
import { problemOf, valueOf } from '../../lib/typed/reading';

const TEXTS = [
  'legal_name',
  'address_line1',
  'address_line2',
  'postal_code',
  'city',
  'region',
  'country',
  'tax_id',
  'po_number',
] as const;

export type ProfileForm = Record<(typeof TEXTS)[number] | 'emails' | 'currency', string>;

export const TAX_STATUS: Record<BillingProfile['tax_status'], string> = {
  none: '',
  unverified: 'Not verified yet.',
  valid: 'Verified.',
};

export function toProfileForm(profile: BillingProfile): ProfileForm {
  const texts = Object.fromEntries(TEXTS.map((name) => [name, profile[name] ?? '']));
  return { ...texts, emails: profile.emails.join('\n'), currency: profile.currency } as ProfileForm;
}

export function readProfile(form: ProfileForm): { body: BillingProfilePut; emailProblem: string | undefined } {
  const emails = readEmails(form.emails);
  const texts = Object.fromEntries(TEXTS.map((name) => [name, form[name].trim() || null]));
  return {
    body: { ...texts, emails: valueOf(emails) ?? [], currency: form.currency },
    emailProblem: problemOf(emails),
  };
}

// The browser knows these region codes too, but they are not countries of ISO 3166-1.
const NOT_COUNTRIES = 'AC CP CQ DG EA EU EZ IC QO TA UN XA XB XK ZZ';

/** The countries of ISO 3166-1 by their English names. */
export function countries(): { value: string; label: string }[] {
  const names = new Intl.DisplayNames('en-GB', { type: 'region', fallback: 'none' });
  const letters = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'];
  const current = (code: string) => new Intl.Locale(`und-${code}`).region === code && !NOT_COUNTRIES.includes(code);
  return letters
    .flatMap((first) => letters.map((second) => first + second))
    .map((value) => ({ value, label: names.of(value) ?? '' }))
    .filter(({ value, label }) => label && current(value))
    .sort((a, b) => a.label.localeCompare(b.label, 'en'));
}
