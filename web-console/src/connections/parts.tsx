import { useDebouncedCallback } from '@mantine/hooks';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { useUsers } from '../api/queries';
import type { ConnectionsSearch } from './search';
import { PlainField, SelectField } from '../ui/FormFields';
import { Note } from '../ui/states';
import './connections.css';

const PAGE = '/accounts/$account/connections';

type Change = { [Key in keyof ConnectionsSearch]?: ConnectionsSearch[Key] | undefined };

/** The page's state, which is its address. An empty value removes its key. */
export function useAddress() {
  const { account } = useParams({ from: PAGE });
  const search = useSearch({ from: PAGE });
  const navigate = useNavigate({ from: PAGE });
  const change = (changes: Change, replace = true) =>
    void navigate({
      replace,
      resetScroll: false,
      search: (now: ConnectionsSearch) =>
        Object.fromEntries(Object.entries({ ...now, ...changes }).filter(([, value]) => value)),
    });
  const show = (next: ConnectionsSearch) => void navigate({ search: next });
  return { account, search, change, show };
}

type AddressFieldProps = Omit<React.ComponentProps<typeof PlainField>, 'value'> & { value: string | undefined };

/** A field whose text goes to the address after a pause, and follows the address when that changes otherwise. */
export function AddressField({ value = '', onChange, ...field }: AddressFieldProps) {
  const [state, setState] = useState({ text: value, sent: value, seen: value });
  if (value !== state.seen) setState({ text: value === state.sent ? state.text : value, sent: value, seen: value });
  const send = useDebouncedCallback((text: string) => {
    setState((now) => ({ ...now, sent: text }));
    onChange(text);
  }, 300);
  return (
    <PlainField
      {...field}
      value={state.text}
      onChange={(text) => {
        setState((now) => ({ ...now, text }));
        send(text.trim());
      }}
    />
  );
}

export function UserField({ none }: { none: string }) {
  const { account, search, change } = useAddress();
  const options = (useUsers(account).data?.data ?? []).map(({ id, name }) => ({ value: id, label: name }));
  const chosen = search.user ?? '';
  const unlisted = chosen && !options.some(({ value }) => value === chosen) ? [{ value: chosen, label: chosen }] : [];
  return (
    <SelectField
      label="User"
      value={chosen}
      onChange={(user) => change({ user })}
      options={[{ value: '', label: none }, ...unlisted, ...options]}
    />
  );
}

export function MissingNodes({ missing }: { missing: readonly string[] }) {
  if (missing.length === 0) return null;
  return (
    <Note tone="watch" role="status" title={`No answer from ${missing.join(', ')}`}>
      What is connected there, or happened there, is not shown.
    </Note>
  );
}
