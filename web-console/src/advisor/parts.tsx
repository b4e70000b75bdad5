import { Link } from '@tanstack/react-router';
import { type State, StateMark } from '../ui/StateMark';
import type { Finding, Target } from './api';

const SEVERITIES: Record<Finding['severity'], { state: State; word: string }> = {
  critical: { state: 'fault', word: 'Critical' },
  warning: { state: 'watch', word: 'Warning' },
  info: { state: 'stale', word: 'Advice' },
};

export function SeverityMark({ severity }: { severity: Finding['severity'] }) {
  const { state, word } = SEVERITIES[severity];
  return <StateMark state={state}>{word}</StateMark>;
}

/** Leads to the page of what a finding or an alert is about. */
export function TargetLink({ account, target }: { account: string; target: Target }) {
  const { name } = target;
  const stream = target.stream ?? '';
  const look = { className: 'resource break' };
  switch (target.type) {
    case 'account':
      // The API has no target type for a connector.
      if (target.id?.startsWith('conn_')) {
        return (
          <Link {...look} to="/accounts/$account/connectors/$connector" params={{ account, connector: target.id }}>
            {name}
          </Link>
        );
      }
      return (
        <Link to="/accounts/$account" params={{ account }}>
          The account
        </Link>
      );
    case 'stream':
      return (
        <Link {...look} to="/accounts/$account/streams/$stream" params={{ account, stream }}>
          {name}
        </Link>
      );
    case 'kv_bucket':
      return (
        <Link {...look} to="/accounts/$account/kv/$bucket" params={{ account, bucket: name }}>
          {name}
        </Link>
      );
    case 'object_bucket':
      return (
        <Link {...look} to="/accounts/$account/objects/$bucket" params={{ account, bucket: name }}>
          {name}
        </Link>
      );
    case 'consumer':
      return (
        <Link
          {...look}
          to="/accounts/$account/streams/$stream/consumers/$consumer"
          params={{ account, stream, consumer: name }}
        >
          {stream} / {name}
        </Link>
      );
    case 'edge_site':
      return (
        <Link {...look} to="/accounts/$account/edge-sites/$site" params={{ account, site: target.id ?? '' }}>
          {name}
        </Link>
      );
    case 'credential':
      return (
        <Link {...look} to="/accounts/$account/credentials" params={{ account }}>
          {name}
        </Link>
      );
  }
}
