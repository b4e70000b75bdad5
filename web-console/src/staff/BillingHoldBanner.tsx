import { useState } from 'react';
import { api } from '../api/client';
import { Button } from '../ui/Button';
import { Note } from '../ui/states';
import { useBillingHold } from './books-api';
import { StaffDialog } from './parts';

function ReleaseDialog({ onClose }: { onClose: () => void }) {
  return (
    <StaffDialog
      danger
      act="Release billing"
      lead="Billing books the card charges that Stripe has and the backup lacks, starts a new series of numbers, and then invoices and charges again."
      onClose={onClose}
      send={async (note, header) => {
        await api.POST('/v1/staff/billing-hold/actions/release', { params: { header }, body: { note } });
        return 'Billing is being released.';
      }}
    >
      <p>
        First record the bank transfers that came after the backup, or their senders are asked to pay again. Do not
        release a copy while the original installation runs.
      </p>
    </StaffDialog>
  );
}

/** Stands on every staff page from a restore until billing runs again. */
export function BillingHoldBanner() {
  const { data } = useBillingHold();
  const [releasing, setReleasing] = useState(false);
  if (!data || data.state === 'running') return null;
  if (data.state === 'releasing')
    return (
      <Note tone="watch" role="status" title="Billing is being released.">
        It is reading the card charges at Stripe.{' '}
        {data.problem ? `The last try failed, and it will try again: ${data.problem}` : null}
      </Note>
    );
  const release = (
    <Button size="compact" onClick={() => setReleasing(true)}>
      Release billing
    </Button>
  );
  return (
    <>
      <Note tone="fault" role="status" title="Billing is held after a restore." actions={release}>
        It issues no invoices, charges no cards and sends no reminders. Tenants cannot buy a plan.
      </Note>
      {releasing ? <ReleaseDialog onClose={() => setReleasing(false)} /> : null}
    </>
  );
}
