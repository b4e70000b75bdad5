import { useState } from 'react';
import { count } from '../lib/format';
import { useDebounced } from '../lib/use-debounced';
import { PlainField } from '../ui/FormFields';

const FILTERS_IN_A_ROW = 3;

/** One topic filter on each line. A long list is folded. */
export function Filters({ filters, unfolded }: { filters: readonly string[]; unfolded?: boolean }) {
  if (filters.length === 0) return <span className="ink3">nothing</span>;
  const lines = filters.map((filter) => (
    <div key={filter} className="mono break">
      {filter}
    </div>
  ));
  if (unfolded || filters.length <= FILTERS_IN_A_ROW) return lines;
  return (
    <details>
      <summary>{count(filters.length)} filters</summary>
      {lines}
    </details>
  );
}

/** The search field above a list, and its text once typing has paused. */
export function useSearchField(label: string, placeholder = '') {
  const [text, setText] = useState('');
  const search = useDebounced(text, 400);
  const field = (
    <div className="mqtt-search">
      <PlainField label={label} mono value={text} onChange={setText} placeholder={placeholder} />
    </div>
  );
  return { search, field };
}
