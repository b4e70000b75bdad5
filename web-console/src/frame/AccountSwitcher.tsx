import { Popover } from '@mantine/core';
import { IconSelector } from '@tabler/icons-react';
import { Link, useNavigate } from '@tanstack/react-router';
import { useId, useMemo, useState } from 'react';
import { useTree } from '../api/queries';
import { useHere } from './here';

/** The account, its project and organisation; opens a tree that can be filtered. */
export function AccountSwitcher() {
  const here = useHere();
  const tree = useTree();
  const navigate = useNavigate();
  const id = useId();
  const [opened, setOpened] = useState(false);
  const [query, setQuery] = useState('');

  const groups = useMemo(() => {
    const wanted = query.trim().toLowerCase();
    const open = (tree.data ?? []).filter((entry) => !here.me.organizations.some((org) => org.needs && org.id === entry.org.id));
    const found = open.filter((entry) =>
      `${entry.org.name} ${entry.project.name} ${entry.account.name}`.toLowerCase().includes(wanted),
    );
    const byProject = new Map<string, typeof found>();
    for (const entry of found) {
      const key = `${entry.org.name}, project ${entry.project.name}`;
      byProject.set(key, [...(byProject.get(key) ?? []), entry]);
    }
    return [...byProject];
  }, [tree.data, here.me, query]);

  const go = (account: string) => {
    setOpened(false);
    setQuery('');
    void navigate({ to: '/accounts/$account', params: { account } });
  };

  return (
    <Popover
      opened={opened}
      onChange={setOpened}
      position="bottom-start"
      offset={4}
      trapFocus
      returnFocus
      withinPortal
      unstyled
      classNames={{ dropdown: 'menu' }}
      transitionProps={{ duration: 150 }}
    >
      <Popover.Target>
        <button
          type="button"
          className="account-button"
          data-account-switcher
          aria-label={`Organisation ${here.org.name} Project ${here.project.name} Account ${here.account.name}. Switch account`}
          onClick={() => setOpened(!opened)}
        >
          <small>Organisation</small> <span className="cut small">{here.org.name}</span> <small>Project</small> <span className="cut small">{here.project.name}</span> <small>Account</small> <b className="cut">{here.account.name}</b>
          <IconSelector size={16} stroke={1.6} aria-hidden="true" />
        </button>
      </Popover.Target>
      <Popover.Dropdown aria-label="Accounts" style={{ width: 260 }}>
        <label className="input quiet" htmlFor={id} style={{ marginBottom: 4 }}>
          <span className="vh">Filter accounts</span>
          <input id={id} data-autofocus placeholder="Account, project or organisation" value={query} onChange={(event) => setQuery(event.target.value)} />
        </label>
        <p className="menu-label">Accounts</p>
        <div className="tree">
          {groups.map(([name, entries]) => (
            <div key={name}>
              <p className="tree-head">{name}</p>
              {entries.map((entry) => (
                <button
                  key={entry.account.id}
                  type="button"
                  className="menu-item mono"
                  aria-current={entry.account.id === here.account.id ? 'true' : undefined}
                  onClick={() => go(entry.account.id)}
                >
                  {entry.account.name}
                  {entry.account.id === here.account.id ? <span className="to-end tiny ink3">current</span> : null}
                </button>
              ))}
            </div>
          ))}
          {groups.length === 0 ? <p className="menu-label small ink2">No account matches {query}.</p> : null}
        </div>
        {here.me.organizations
          .filter((org) => org.needs || tree.data?.every((entry) => entry.org.id !== org.id))
          .map((org) => (
            <Link key={org.id} to="/orgs/$org/projects" params={{ org: org.id }} className="menu-item">
              <span className="cut">{org.name}</span>
              <span className="to-end tiny ink3">{org.needs ? `needs ${org.needs === 'sso' ? 'single sign-on' : 'a second factor'}` : 'no accounts'}</span>
            </Link>
          ))}
        <Link to="/orgs/$org/projects" params={{ org: here.org.id }} className="menu-item" onClick={() => setOpened(false)}>
          Create a project or account
        </Link>
        {here.me.sign_in.sso_organization_id ? null : (
          <Link to="/new-organisation" className="menu-item">
            Start an organisation
          </Link>
        )}
      </Popover.Dropdown>
    </Popover>
  );
}
