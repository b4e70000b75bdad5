import type { Channel } from './api';

export interface ChannelField {
  name: 'email' | 'url' | 'slack_url' | 'routing_key';
  label: string;
  placeholder: string;
  help: string;
  /** The service never returns it. */
  secret?: true;
}

export const CHANNEL_TYPES: Record<Channel['type'], { label: string; fields: readonly ChannelField[] }> = {
  email: {
    label: 'E-mail',
    fields: [
      {
        name: 'email',
        label: 'E-mail address',
        placeholder: 'oncall@example.com',
        help: 'An address that belongs to no member gets a code to confirm it.',
      },
    ],
  },
  slack: {
    label: 'Slack',
    fields: [
      {
        name: 'slack_url',
        label: 'Webhook URL',
        placeholder: 'https://hooks.slack.com/services/…',
        help: 'From Incoming Webhooks in your Slack app. It is never shown again.',
        secret: true,
      },
    ],
  },
  pagerduty: {
    label: 'PagerDuty',
    fields: [
      {
        name: 'routing_key',
        label: 'Integration key',
        placeholder: '',
        help: 'From an Events API v2 integration of your service. It is never shown again.',
        secret: true,
      },
      {
        name: 'url',
        label: 'Integration URL',
        placeholder: '',
        help: 'https://events.pagerduty.com/v2/enqueue, or https://events.eu.pagerduty.com/v2/enqueue in the EU.',
      },
    ],
  },
  webhook: {
    label: 'Webhook',
    fields: [
      {
        name: 'url',
        label: 'URL',
        placeholder: 'https://example.com/alerts',
        help: 'On a public address, with https. Redirects are not followed.',
      },
    ],
  },
};

/** Where a channel sends, as lists show it. */
export function channelWords({ type, email, url }: Pick<Channel, 'type' | 'email' | 'url'>): string {
  return (type === 'webhook' ? url : email) ?? CHANNEL_TYPES[type].label;
}
