interface ApiTask {
  title: string;
  /** Titles by the document's tag. */
  topics: Record<string, string>;
  /** The ids of the operations that most people need, in the order of use. */
  common: readonly string[];
}

export const API_TASKS: readonly ApiTask[] = [
  {
    title: 'Store and read messages',
    topics: { streams: 'Streams and messages', consumers: 'Consumers and dead letters', schemas: 'Schemas' },
    common: ['createStream', 'publishMessage', 'listMessages', 'createConsumer'],
  },
  {
    title: 'Keep values and files',
    topics: { kv: 'KV buckets', objects: 'Object buckets' },
    common: ['createKvBucket', 'putKvEntry', 'createObjectBucket', 'uploadObject'],
  },
  {
    title: 'Connect clients and devices',
    topics: { credentials: 'Users and credentials', mqtt: 'MQTT', connections: 'Connections' },
    common: ['getConnectInfo', 'createCredential', 'createMqttDevice'],
  },
  {
    title: 'Exchange data with other systems',
    topics: { connectors: 'Connectors', sharing: 'Sharing', 'edge-sites': 'Edge sites' },
    common: ['createConnector', 'createExport'],
  },
  {
    title: 'Back up and recover',
    topics: { snapshots: 'Snapshots', regions: 'Regions' },
    common: ['createSnapshot', 'createSnapshotSchedule', 'restoreSnapshot'],
  },
  {
    title: 'Monitor',
    topics: { advisor: 'Advisor', alerts: 'Alerts', history: 'Metrics', audit: 'Audit log' },
    common: ['createNotificationChannel', 'createAlertRule'],
  },
  {
    title: 'Manage projects and costs',
    topics: {
      organizations: 'Organisations',
      projects: 'Projects',
      accounts: 'Accounts',
      operations: 'Long-running operations',
      billing: 'Billing',
      meta: 'About the service',
    },
    common: ['createProject', 'createAccount', 'createBudget'],
  },
  {
    title: 'Manage people and tokens',
    topics: {
      access: 'Members and roles',
      tokens: 'Service accounts and tokens',
      'sign-in': 'Sign-in security',
      session: 'Profile and session',
      signup: 'Sign-up',
    },
    common: ['createInvitation', 'createServiceAccount', 'createServiceAccountToken'],
  },
];

export const TOPIC_TITLES: ReadonlyMap<string, string> = new Map(
  API_TASKS.flatMap(({ topics }) => Object.entries(topics)),
);
