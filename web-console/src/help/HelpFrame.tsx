import { Link } from '@tanstack/react-router';
import { type ReactNode, useEffect } from 'react';
import { Brand } from '../ui/Page';
import { OperatorLinks } from '../ui/help-links';
import './help.css';

interface Props {
  tab: string;
  /** List items that link to the other pages of this part. */
  contents?: ReactNode;
  children: ReactNode;
}

/** The frame of the pages that anybody can read. */
export function HelpFrame({ tab, contents, children }: Props) {
  useEffect(() => {
    document.title = `${tab} · Penstock`;
  }, [tab]);
  return (
    <div className="manual">
      <header>
        <Link className="brand" to="/">
          <Brand />
        </Link>
        <nav aria-label="Help">
          <Link to="/help/$" params={{ _splat: 'guide' }}>
            Guide
          </Link>
          <Link to="/help/api">API</Link>
          <Link to="/help/$" params={{ _splat: 'terraform' }}>
            Terraform
          </Link>
          <Link to="/help/$" params={{ _splat: 'reference' }}>
            Reference
          </Link>
          <Link to="/prices">Prices</Link>
        </nav>
        <Link className="btn to-end" to="/">
          Open the console
        </Link>
      </header>
      <div className="manual-body">
        <main>{children}</main>
        {contents ? (
          <nav aria-label="Contents">
            <ul>{contents}</ul>
          </nav>
        ) : null}
      </div>
      <footer className="foot-links">
        <OperatorLinks />
      </footer>
    </div>
  );
}

export function ContentsGroup({ title, open, children }: { title: string; open: boolean; children: ReactNode }) {
  return (
    <li>
      <details open={open}>
        <summary>{title}</summary>
        <ul>{children}</ul>
      </details>
    </li>
  );
}

export function HelpSearch({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (text: string) => void;
}) {
  return (
    <span className="input manual-search">
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
    </span>
  );
}
