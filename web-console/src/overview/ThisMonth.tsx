import { Link } from '@tanstack/react-router';
import { useSummary } from '../billing/api';
import type { Membership } from '../api/types';
import { Section } from '../ui/Page';
import { MonthFigures } from '../billing/MonthFigures';

/** The organisation's costs on the overview of an account. It is left out while billing is away. */
export function ThisMonth({ org }: { org: Membership }) {
  const { data, error } = useSummary(org.id);
  if (!data || error) return null;
  const link = (
    <Link to="/orgs/$org/billing" params={{ org: org.id }}>
      All costs
    </Link>
  );
  return (
    <Section title="This month" aside="whole organisation" end={link}>
      <dl className="figures">
        <MonthFigures summary={data} />
      </dl>
    </Section>
  );
}
