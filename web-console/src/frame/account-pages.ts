import {
  IconArrowsSplit2,
  IconBell,
  IconBox,
  IconBuildingFactory2,
  IconBulb,
  IconChartLine,
  IconHistory,
  IconId,
  IconKey,
  IconLayoutDashboard,
  IconMailExclamation,
  IconPlugConnected,
  IconRobot,
  IconSend,
  IconServer2,
  IconSettings,
  IconShare,
  IconStack2,
  IconTopologyStar3,
  IconUsers,
} from '@tabler/icons-react';

/** The pages of an account, in the order and groups of the navigation. The palette offers them too. */
export const ACCOUNT_PAGES = [
  { group: null, to: '/accounts/$account', text: 'Overview', icon: IconLayoutDashboard },
  { group: null, to: '/accounts/$account/connect', text: 'Connect', icon: IconPlugConnected },
  { group: 'Data', to: '/accounts/$account/streams', text: 'Streams', icon: IconStack2 },
  { group: 'Data', to: '/accounts/$account/consumers', text: 'Consumers', icon: IconArrowsSplit2 },
  { group: 'Data', to: '/accounts/$account/messages', text: 'Publish and watch', icon: IconSend },
  { group: 'Data', to: '/accounts/$account/kv', text: 'KV buckets', icon: IconKey },
  { group: 'Data', to: '/accounts/$account/objects', text: 'Object buckets', icon: IconBox },
  { group: 'Data', to: '/accounts/$account/dead-letters', text: 'Dead letters', icon: IconMailExclamation },
  { group: 'Access', to: '/accounts/$account/credentials', text: 'Users and keys', icon: IconId },
  { group: 'Access', to: '/accounts/$account/sharing', text: 'Sharing', icon: IconShare },
  { group: 'Access', to: '/accounts/$account/connections', text: 'Connections', icon: IconTopologyStar3 },
  { group: 'Access', to: '/accounts/$account/edge-sites', text: 'Edge sites', icon: IconBuildingFactory2 },
  { group: 'Access', to: '/accounts/$account/members', text: 'Members', icon: IconUsers },
  { group: 'Access', to: '/accounts/$account/service-accounts', text: 'Service accounts', icon: IconRobot },
  { group: 'Operate', to: '/accounts/$account/metrics', text: 'Metrics', icon: IconChartLine },
  { group: 'Operate', to: '/accounts/$account/advisor', text: 'Advisor', icon: IconBulb },
  { group: 'Operate', to: '/accounts/$account/alerts', text: 'Alerts', icon: IconBell },
  { group: 'Operate', to: '/accounts/$account/cluster', text: 'Cluster', icon: IconServer2 },
  { group: 'Operate', to: '/accounts/$account/audit', text: 'Audit log', icon: IconHistory },
  { group: 'Operate', to: '/accounts/$account/settings', text: 'Settings', icon: IconSettings },
] as const;

/** Pages of an account that need no more than the account. */
export type AccountPage = (typeof ACCOUNT_PAGES)[number]['to'] | '/accounts/$account/get-started';
