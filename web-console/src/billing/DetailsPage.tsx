import { useNavigate } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { useBillingProfile, usePaymentMethod } from './api';
import type { BillingProfile, PaymentMethod } from './billing-types';
import { api, body } from '../api/client';
import { countries, type ProfileForm, readProfile, TAX_STATUS, toProfileForm } from './model/profile';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { LinesField, Locked, PlainField, SelectField } from '../ui/FormFields';
import { Section } from '../ui/Page';
import { CopyTerraform } from '../ui/Terraform';
import { BillingHead, BillingRead } from './parts';
import { goToProvider, useChange } from './use-change';
import { useOrg } from './use-org';
import { usePlanToResume } from './PlanNotices';

// The API does not list the catalogue's currencies; it refuses one that has no prices.
const CURRENCIES = ['USD', 'EUR', 'GBP', 'JPY'];

function ProfileEditor({ profile }: { profile: BillingProfile }) {
  const { org, readOnly } = useOrg();
  // An edit keeps the version that it started from, so that it cannot overwrite a newer one.
  const [edit, setEdit] = useState<{ form: ProfileForm; etag: string } | null>(null);
  const { call, run, busy } = useChange(() => setEdit(null));
  const { form, etag } = edit ?? { form: toProfileForm(profile), etag: profile.etag };
  const { body: written, emailProblem } = readProfile(form);
  const countryOptions = useMemo(() => [{ value: '', label: 'Choose a country' }, ...countries()], []);
  const field = (name: keyof ProfileForm) => ({
    value: form[name],
    onChange: (text: string) => setEdit({ etag, form: { ...form, [name]: text } }),
    error: (name === 'emails' ? emailProblem : null) ?? call.error?.fieldReasons[name],
  });
  const blocked = readOnly ?? busy ?? emailProblem ?? (edit ? null : 'Nothing is changed yet.');
  const plan = usePlanToResume();
  const navigate = useNavigate();
  const save = async (event: React.FormEvent) => {
    event.preventDefault();
    if (blocked) return;
    const saved = await run(written, async () => {
      await api.PUT('/v1/orgs/{org}/billing-profile', {
        params: { path: { org }, header: { 'If-Match': etag } },
        body: written,
      });
      return 'Billing details saved.';
    });
    if (saved && plan) await navigate({ to: '/orgs/$org/billing/plan', params: { org }, state: { plan } });
  };
  const discard = () => {
    setEdit(null);
    call.clear();
  };
  return (
    <form className="stack" style={{ gap: 16, maxWidth: 640 }} noValidate onSubmit={(event) => void save(event)}>
      <PlainField label="Legal name" {...field('legal_name')} />
      <PlainField label="Street and number" {...field('address_line1')} />
      <PlainField label="Second address line" optional {...field('address_line2')} />
      <div className="pair stacks">
        <PlainField label="Postal code" optional {...field('postal_code')} />
        <PlainField label="City" {...field('city')} />
        <PlainField label="State or region" optional {...field('region')} />
        <SelectField label="Country" options={countryOptions} {...field('country')} />
        <PlainField
          label="Tax ID"
          optional
          {...field('tax_id')}
          help={form.tax_id === profile.tax_id ? TAX_STATUS[profile.tax_status] : null}
        />
        <PlainField label="Purchase order" optional {...field('po_number')} />
      </div>
      <LinesField
        label="Billing contacts"
        {...field('emails')}
        help="Addresses, one per line. They get invoices and reminders, as the owners do."
      />
      {profile.currency_fixed ? (
        <Locked label="Currency" value={profile.currency} why="It is fixed since the first invoice or credit." />
      ) : (
        <SelectField
          label="Currency"
          options={[...new Set([...CURRENCIES, profile.currency])].map((code) => ({ value: code, label: code }))}
          {...field('currency')}
          help="The first invoice or credit fixes it."
        />
      )}
      <div className="line">
        <Button type="submit" look="primary" blocked={blocked}>
          {plan ? 'Save and continue' : 'Save details'}
        </Button>
        {edit ? (
          <Button look="ghost" onClick={discard}>
            Discard changes
          </Button>
        ) : null}
      </div>
      {call.error ? <ErrorLine error={call.error} /> : null}
    </form>
  );
}

function Method({ method: { card, card_available: cards, instructions } }: { method: PaymentMethod }) {
  const { org, readOnly } = useOrg();
  const { call, run, busy } = useChange();
  const setUpCard = () =>
    run('card', async (header) => {
      goToProvider(
        body(await api.POST('/v1/orgs/{org}/payment-method/actions/set-up-card', { params: { path: { org }, header } }))
          .url,
      );
      return null;
    });
  const removeCard = () =>
    run('transfer', async () => {
      await api.DELETE('/v1/orgs/{org}/payment-method', { params: { path: { org } } });
      return 'The card is removed. You pay by bank transfer.';
    });
  return (
    <div className="stack">
      <p className="bold">{card ? `${card.brand.toUpperCase()} ending in ${card.last4}` : 'Bank transfer'}</p>
      <p className="small ink2 as-typed">
        {card
          ? `Expires ${String(card.exp_month).padStart(2, '0')}/${card.exp_year}. Invoices are charged to it.`
          : instructions}
      </p>
      <div className="line wrap">
        {cards ? (
          <Button blocked={readOnly ?? busy} onClick={() => void setUpCard()}>
            {card ? 'Replace card' : 'Add card'}
          </Button>
        ) : null}
        {card ? (
          <Button look="ghost" blocked={readOnly ?? busy} onClick={() => void removeCard()}>
            Remove card
          </Button>
        ) : null}
      </div>
      <p className="tiny ink3">
        {cards
          ? "You enter a card on the card provider's own page. It may take a minute to appear here."
          : 'This service takes no cards.'}
      </p>
      {call.error ? <ErrorLine error={call.error} /> : null}
    </div>
  );
}

export function DetailsPage() {
  const { org } = useOrg();
  const query = useBillingProfile(org);
  const method = usePaymentMethod(org);
  return (
    <>
      <BillingHead
        title="Billing details"
        actions={
          query.data && (
            <CopyTerraform
              kind="billing_profile"
              object={{ ...query.data, organization_id: org }}
              what="the billing details"
            />
          )
        }
        facts="They are printed on new invoices. Issued invoices stay as they are."
      />
      <BillingRead query={query} what="billing details">
        {(profile) => (
          <div className="columns">
            <Section title="Billing address" aside={profile.complete ? null : 'needed for a paid plan'}>
              <ProfileEditor profile={profile} />
            </Section>
            <Section title="Payment method">
              <BillingRead query={method} what="the payment method" rows={1}>
                {(read) => <Method method={read} />}
              </BillingRead>
            </Section>
          </div>
        )}
      </BillingRead>
    </>
  );
}
