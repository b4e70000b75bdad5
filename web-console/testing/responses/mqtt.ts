import type { Device, Retained, Session, Status } from '../../src/mqtt/api';
import type { DeadLetter } from '../../src/mqtt/dead-letters-api';
import { ACCOUNT, added, page, pageOf, remove, routes } from '../call';
import { idOf, IDS } from '../ids';

const AT = '2026-11-30T09:00:00Z';
export const MQTT_URL = 'mqtt://127.0.0.1:1883';
export const PASSWORD = 'testingdevicepassword23456';

export const DEVICE: Device = {
  id: idOf('usr', 'press'),
  account_id: IDS.account,
  signing_key_group_id: idOf('skg', 'mqtt'),
  name: 'press-7',
  publish: ['plant/press-7/#', 'alarms/+/press-7'],
  subscribe: ['commands/press-7/#'],
  ttl: '8760h',
  state: 'active',
  expires_at: '2027-11-30T09:00:00Z',
  last_connected_at: AT,
  created_at: AT,
  etag: '"1"',
};

const SESSION: Session = {
  client_id: 'press-7',
  device_id: DEVICE.id,
  device_name: DEVICE.name,
  queued_messages: 12,
  queued_messages_exact: true,
  connected: true,
  expires_at: null,
  subscriptions: [{ filter: 'commands/press-7/#', qos: 1 }],
  unacknowledged_messages: 1,
  has_will: true,
};

const RETAINED: Retained = {
  topic: 'plant/press-7/state',
  qos: 1,
  time: AT,
  size: 16,
  payload: { encoding: 'utf8', data: '{"running":true}', truncated: false },
};

const DEAD_LETTER: DeadLetter = {
  seq: '1',
  time: AT,
  reason: 'publish_rejected',
  detail: 'schema violation: heat v1 at $',
  topic: 'plant/press-7/heat',
  client_id: 'press-7',
  headers: {},
  size: 4,
  payload: { encoding: 'utf8', data: 'warm', truncated: false },
};

/** Handles one dead letter a call. The stream still refuses the second. */
function sendOne(state: MqttState, seq: string, all: boolean) {
  const refused = seq === '2' ? [{ seq, detail: 'The broker refused: schema violation.' }] : [];
  if (!refused.length) state.deadLetters = state.deadLetters.filter((letter) => letter.seq !== seq);
  return { sent: 1 - refused.length, refused, next_seq: all && seq === '1' ? '2' : null };
}

export interface MqttState {
  deadLetters: DeadLetter[];
  devices: Device[];
  sessions: Session[];
  retained: Retained[];
  settings: Pick<Status, 'queue_discard'> & { queue_max_bytes: number | null };
}

export function unusedMqtt(): MqttState {
  return {
    devices: [],
    sessions: [],
    retained: [],
    deadLetters: [],
    settings: { queue_max_bytes: null, queue_discard: 'old' },
  };
}

export function usedMqtt(): MqttState {
  const offline = {
    client_id: 'till+3/a&b',
    device_id: null,
    device_name: null,
    queued_messages: 48_000,
    queued_messages_exact: false,
    connected: false,
    expires_at: '2027-01-20T09:00:00Z',
  };
  const denied = {
    seq: '3',
    reason: 'publish_denied',
    detail: 'this user may not publish to doors/1',
    topic: 'doors/1',
  };
  const deadLetters = [
    { ...DEAD_LETTER, ...denied },
    { ...DEAD_LETTER, seq: '2', topic: 'plant/press-7/load' },
    DEAD_LETTER,
  ];
  return {
    ...unusedMqtt(),
    deadLetters,
    devices: [DEVICE],
    sessions: [SESSION, { ...SESSION, ...offline }],
    retained: [RETAINED],
  };
}

function status({ sessions, retained, deadLetters, settings }: MqttState): Status {
  const started = sessions.length > 0;
  return {
    started,
    sessions: sessions.length,
    connected_sessions: sessions.filter((session) => session.connected).length,
    shared_groups: 0,
    max_sessions: started ? 200 : null,
    queued_messages: started ? 48_210 : 0,
    queued_bytes: started ? 31_457_280 : 0,
    retained_messages: retained.length,
    retained_bytes: retained.length * RETAINED.size,
    dead_letters: deadLetters.length,
    dead_letter_bytes: deadLetters.length * 240,
    dead_letter_max_bytes: 2 ** 25,
    dropped: started ? [{ reason: 'queue_full', count: 1204, description: 'The queue was full' }] : [],
    etag: '"1"',
    ...settings,
    queue_max_bytes: settings.queue_max_bytes ?? 2 ** 28,
    queue_size_is_default: settings.queue_max_bytes === null,
  };
}

export const mqttRoutes = [
  routes(`${ACCOUNT}/mqtt`, {
    GET: ({ state }) => status(state.mqtt),
    PATCH: ({ state, body }) => {
      Object.assign(state.mqtt.settings, body);
      return status(state.mqtt);
    },
    'GET /devices': (call) => pageOf(call, call.state.mqtt.devices),
    'POST /devices': ({ state, body }) => ({
      device: added(state.mqtt.devices, { ...DEVICE, id: idOf('usr', 'added'), ...body }),
      mqtt_url: MQTT_URL,
      username: body.name,
      password: 'eyJ0eXAiOiJKV1QifQ.testing-device.signature',
      short_password: PASSWORD,
      publish_command: `mosquitto_pub -h 127.0.0.1 -p 1883 -V 5 -q 1 -u oven -P ${PASSWORD} -t devices/oven/test -m hello`,
      subscribe_command: null,
      code: null,
    }),
    'GET /sessions': ({ state, query }) =>
      page(state.mqtt.sessions.filter((row) => !query['filter[device]'] || row.device_id === query['filter[device]'])),
    'DELETE /sessions': ({ state, query }) => remove(state.mqtt.sessions, (row) => row.client_id === query.client_id),
    'GET /retained': ({ state }) => page(state.mqtt.retained),
    'GET /dead-letters': ({ state }) => page(state.mqtt.deadLetters),
    'POST /dead-letters/actions/send': ({ state, body }) =>
      sendOne(state.mqtt, String(body.sequences ?? body.start_seq ?? 1), body.all === true),
    'POST /dead-letters/actions/discard': ({ state }) => ({ discarded: state.mqtt.deadLetters.splice(0).length }),
  }),
  routes('/v1/mqtt-devices/{device}', {
    GET: ({ state, params }) => state.mqtt.devices.find((row) => row.id === params.device) ?? DEVICE,
    PATCH: ({ state, params, body }) => {
      const changed = { ...DEVICE, ...state.mqtt.devices.find((row) => row.id === params.device), ...body };
      state.mqtt.devices = state.mqtt.devices.map((row) => (row.id === changed.id ? changed : row));
      return changed;
    },
  }),
];
