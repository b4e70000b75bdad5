import { useMantineColorScheme } from '@mantine/core';
import { Spotlight, useSpotlight } from '@mantine/spotlight';
import { IconArrowRight, IconBolt, IconHelp, IconSearch, IconSwitchHorizontal } from '@tabler/icons-react';
import { type NavigateOptions, useNavigate } from '@tanstack/react-router';
import { useEffect, useId, useMemo } from 'react';
import { useTree } from '../api/queries';
import { useHelpEntries } from '../help/use-help-entries';
import { BILLING_PAGES } from './billing-pages';
import { useHere } from './here';
import { ACCOUNT_SECTIONS } from './account-pages';
import { isBillingPage, ORG_PAGES } from './org-pages';
import { type Destination, OBJECT_TASKS, TASKS } from './palette-tasks';
import { type Entry, search } from './palette-match';
import { paletteStore } from './palette-store';
import { useAllowedInOrganization } from './permissions';
import { signOut } from './session';
import { useFocusBack, useInertPage } from '../ui/Dialog';
import type { Named } from './palette-sources';
import { namedId, useNamedObjects } from './use-named-objects';

const ICON = { 'Go to': IconArrowRight, Run: IconBolt, Accounts: IconSwitchHorizontal, Help: IconHelp } as const;

const PAGES: Destination[] = [
  ...ACCOUNT_SECTIONS.flatMap(({ text, pages }) => pages.map((page) => ({ ...page, keywords: `${text} ${page.keywords}` }))),
  { to: '/accounts/$account/get-started', text: 'Get started' },
  ...ORG_PAGES.map(({ to, text, keywords }) => ({ to, text, keywords })),
  ...BILLING_PAGES.slice(1).map(({ to, name }) => ({ to, text: name })),
  { to: '/profile', text: 'Profile', keywords: 'change name e-mail email password' },
];

function useEntries(): Entry[] {
  const here = useHere();
  const account = here.account.id;
  const org = here.org.id;
  const mayBill = useAllowedInOrganization('billing:read');
  const navigate = useNavigate();
  const tree = useTree();
  const { setColorScheme } = useMantineColorScheme({ keepTransitions: true });

  return useMemo(() => {
    const entriesOf = (group: Entry['group'], destinations: readonly Destination[]) =>
      destinations
        .filter(({ to }) => mayBill || !isBillingPage(to))
        .map(({ text, keywords, ...place }): Entry => ({ id: `${group}/${text}`, group, text, keywords, run: () => void navigate({ ...place, params: { account, org } } as NavigateOptions) }));
    const accounts = (tree.data ?? [])
      .filter((entry) => entry.account.id !== account)
      .map(
        (entry): Entry => ({
          id: `account/${entry.account.id}`,
          group: 'Accounts',
          text: entry.account.name,
          mono: true,
          kind: `${entry.org.name}, project ${entry.project.name}`,
          run: () => void navigate({ to: '/accounts/$account', params: { account: entry.account.id } }),
        }),
      );
    return [
      ...entriesOf('Go to', PAGES),
      ...entriesOf('Run', TASKS),
      { id: 'run/light', group: 'Run', text: 'Use light colours', keywords: 'theme appearance', run: () => setColorScheme('light') },
      { id: 'run/dark', group: 'Run', text: 'Use dark colours', keywords: 'theme appearance', run: () => setColorScheme('dark') },
      { id: 'run/out', group: 'Run', text: 'Sign out', keywords: 'logout', run: () => void signOut() },
      ...accounts,
    ];
  }, [account, org, mayBill, navigate, tree.data, setColorScheme]);
}

/** The entries that open an object, or a task on it. */
function useObjectEntries(objects: readonly Named[]): Entry[] {
  const { account, org } = useHere();
  const navigate = useNavigate();
  const open = (place: Pick<Destination, 'to' | 'search'>, params?: Named['params']) => () =>
    void navigate({ to: place.to, search: place.search, params: { account: account.id, org: org.id, ...params } } as NavigateOptions);
  const places = objects.map((one): Entry => ({
    id: namedId(one),
    group: 'Go to',
    text: one.name,
    mono: true,
    kind: one.detail ? `${one.kind}, ${one.detail}` : one.kind,
    onlyFor: `${one.name} ${one.detail ?? ''}`,
    run: open(one, one.params),
  }));
  const tasks = OBJECT_TASKS.flatMap((task): Entry[] => {
    const { text, kind, keywords } = task;
    const shared = { group: 'Run', keywords: `a ${kind} ${keywords}`, onlyFor: keywords } as const;
    const targets = objects.filter((one) => one.kind === kind);
    if (targets.length === 0) return [{ ...shared, id: text, text, kind: `choose a ${kind}`, run: open({ to: `/accounts/$account/${kind}s` }) }];
    return targets.map((one) => ({
      ...shared,
      id: text + namedId(one),
      text: `${text}: ${one.name}`,
      kind: kind === 'consumer' ? one.detail : undefined,
      run: open(task, one.params),
    }));
  });
  return [...places, ...tasks];
}

/** Spotlight moves the selection; the roles and `aria-activedescendant` tell it to screen readers. */
function PaletteBody() {
  const here = useHere();
  const id = useId();
  const { query, selected } = useSpotlight(paletteStore);
  const { objects, searching, incomplete } = useNamedObjects(query);
  const entries = [...useEntries(), ...useObjectEntries(objects), ...useHelpEntries()];
  const hits = search(entries, query, query ? 12 : 14);
  // Enter opens the first result, also before any typing and when objects arrive after it.
  const first = hits[0]?.entry.id;
  useEffect(() => paletteStore.updateState((state) => ({ ...state, selected: 0 })), [first]);

  return (
    <>
      <div className="palette-query">
        <IconSearch size={18} stroke={1.6} aria-hidden="true" />
        <Spotlight.Search
          unstyled
          data-autofocus
          role="combobox"
          aria-expanded="true"
          aria-controls={`${id}-list`}
          aria-activedescendant={hits[selected] ? `${id}-${selected}` : undefined}
          aria-label="Go to or run"
          placeholder="Find a page, task, object or account"
          autoComplete="off"
          spellCheck={false}
        />
        <span className="small ink3 mono from-desk">{here.account.name}</span>
        <kbd>Esc</kbd>
      </div>
      <Spotlight.ActionsList className="palette-results">
        <div role="listbox" id={`${id}-list`} aria-label="Results">
          {[...new Set(hits.map(({ entry }) => entry.group))].map((group) => {
            const Icon = ICON[group];
            return (
              <div role="group" aria-label={group} key={group}>
                <h3 aria-hidden="true">{group}</h3>
                {hits.map(({ entry, pieces }, index) =>
                  entry.group === group ? (
                    <Spotlight.Action key={entry.id} role="option" renderRoot={(props) => <button {...props} id={`${id}-${index}`} />} aria-selected={index === selected} data-selected={index === selected || undefined} onClick={entry.run}>
                      <Icon size={16} stroke={1.6} aria-hidden="true" />
                      <span className="cut">
                        <span className={entry.mono ? 'mono' : undefined}>
                          {pieces.map((piece, i) => (piece.hit ? <mark key={i}>{piece.text}</mark> : <span key={i}>{piece.text}</span>))}
                        </span>{' '}
                        {entry.kind ? <span className="ink3 small">{entry.kind}</span> : null}
                      </span>
                      <span className="tiny ink3 line">
                        {index === selected ? <kbd>Enter</kbd> : null}
                      </span>
                    </Spotlight.Action>
                  ) : null,
                )}
              </div>
            );
          })}
        </div>
      </Spotlight.ActionsList>
      {hits.length === 0 ? (
        <p className="ink2" style={{ padding: '14px 16px' }} role="status">
          {searching ? 'Searching' : `Nothing in ${here.account.name} matches ${query}.`}
        </p>
      ) : null}
      {query && !searching && incomplete.length ? (
        <p className="small ink3" style={{ padding: '8px 16px' }}>
          Not fully searched: {incomplete.join(', ')}.
        </p>
      ) : null}
      <div className="palette-hints">
        <span>
          <kbd>↑</kbd> <kbd>↓</kbd> move
        </span>
        <span>
          <kbd>Enter</kbd> open
        </span>
        <span>
          <kbd>Esc</kbd> close
        </span>
      </div>
    </>
  );
}

export function Palette() {
  const { opened } = useSpotlight(paletteStore);
  useInertPage(opened);
  useFocusBack(opened);
  // Spotlight clears the query after it has faded out, which a move to another frame cuts short.
  useEffect(() => () => paletteStore.updateState((state) => ({ ...state, query: '' })), []);
  return (
    <Spotlight.Root
      unstyled
      store={paletteStore}
      shortcut={null}
      lockScroll={false}
      returnFocus
      transitionProps={{ duration: 150, transition: 'fade' }}
      overlayProps={{}}
      attributes={{ content: { 'aria-label': 'Command palette' } }}
      classNames={{ inner: 'dialog-inner', content: 'dialog palette', overlay: 'dialog-veil' }}
    >
      <PaletteBody />
    </Spotlight.Root>
  );
}
