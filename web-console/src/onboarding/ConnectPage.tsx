import { IconPlus } from '@tabler/icons-react';
import { Link, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { asApiError } from '../api/error';
import { useClientUsers } from '../client-code/client-users';
import { consumersQuery, useConnectInfo, useLiveInterval, useOnboarding, useStreams } from '../api/queries';
import type { Onboarding, Stream } from '../api/types';
import { useQuery } from '../api/use-query';
import { fromNow } from '../lib/format';
import { ClientCode } from '../client-code/ClientCode';
import { firstConsumer, newConsumerName, type Offer, publishing, working } from '../client-code/tasks';
import { useNow } from '../lib/use-now';
import { ButtonLink } from '../ui/Button';
import { Command } from '../ui/Copy';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { Field, Views } from '../ui/Field';
import { PageHead, Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Loading } from '../ui/states';
import { exampleSubject } from '../lib/subject';
import { keepsBucket } from '../lib/stream-words';

/** Turns by itself once a client of the account connects, publishes, keeps. */
function FirstConnection({ state }: { state: Onboarding | undefined }) {
  const now = useNow(2_000);
  if (!state) return null;
  const { connected, published } = state;
  const client = [connected.client_lang ? `nats.${connected.client_lang}` : null, connected.client_version].filter(Boolean).join(' ');
  return (
    <ul className="waits" aria-live="polite">
      <li>
        <StateMark state={connected.done ? 'steady' : 'work'} size={14} />
        <div>
          {connected.done ? 'Connected' : 'Waiting for the first connection'}
          <div className="tiny ink3">
            {connected.done
              ? [connected.user_name ? `as ${connected.user_name}` : null, connected.ip ? `from ${connected.ip}` : null, client || null, connected.at ? fromNow(connected.at, now) : null].filter(Boolean).join(', ')
              : 'Usual causes of a refusal: another account’s file, an ended credential, the wrong port.'}
          </div>
        </div>
      </li>
      <li>
        <StateMark state={published.done ? 'steady' : connected.done ? 'work' : 'stale'} size={14} />
        <div>
          {published.done ? 'A stream has kept a message' : 'Waiting for the first message a stream keeps'}
          {published.at ? <div className="tiny ink3">{fromNow(published.at, now)}</div> : null}
        </div>
      </li>
    </ul>
  );
}

function Select({ label, value, options, none, onChange }: { label: string; value: string; options: readonly string[]; none: string | null; onChange: (value: string) => void }) {
  return (
    <Field label={label}>
      {(id) => (
        <span className="input mono">
          <select id={id} value={value} onChange={(event) => onChange(event.target.value)}>
            {none === null ? null : <option value="">{none}</option>}
            {options.map((option) => (
              <option key={option}>{option}</option>
            ))}
          </select>
        </span>
      )}
    </Field>
  );
}

const ACTS = ['Publish', 'Consume', 'Request', 'Key-value', 'Objects'] as const;
type Act = (typeof ACTS)[number];

/** The consumers of the chosen stream, and the code that reads it. `picked` is empty for a new consumer, and null before any choice. */
function useReading(account: string, stream: Stream | undefined, picked: string | null) {
  const { data, error } = useQuery({ ...consumersQuery(account, stream?.name ?? ''), enabled: stream !== undefined, refetchInterval: useLiveInterval() });
  const consumers = data ?? [];
  const fresh = stream && data ? newConsumerName(stream, data) : null;
  const first = stream && firstConsumer(stream, consumers);
  const existing = picked === '' && fresh ? undefined : (consumers.find(({ name }) => name === picked) ?? first);
  let offer: Offer | null = null;
  if (!stream) offer = { heading: 'Subscribe', subject: exampleSubject(undefined) };
  else if (existing) offer = working(existing);
  else if (fresh) offer = { heading: 'Consume', stream: stream.name, consumer: fresh, create: true };
  const names = consumers.filter((entry) => entry.type === 'pull' || entry === existing).map(({ name }) => name);
  return { offer, fresh, names, existing: existing?.name, error: data ? null : error };
}

export function ConnectPage() {
  const { account } = useParams({ from: '/accounts/$account/connect' });
  const info = useConnectInfo(account);
  const active = useClientUsers(account);
  const streams = useStreams(account);
  const onboarding = useOnboarding(account, true);
  const [userName, setUserName] = useState<string | null>(null);
  const [streamName, setStreamName] = useState<string | null>(null);
  const [consumerName, setConsumerName] = useState<string | null>(null);
  const [regionName, setRegionName] = useState<string | null>(null);
  const [act, setAct] = useState<Act>('Publish');

  const user = userName ?? active[0]?.name ?? '';
  const streamList = (streams.data?.data ?? []).filter((entry) => !keepsBucket(entry) && !entry.superseded_by);
  const stream = streamName ?? '';
  const chosen = streamList.find((entry) => entry.name === stream);
  const reading = useReading(account, chosen, consumerName);
  const offer = act === 'Publish' ? publishing(chosen) : act === 'Consume' ? reading.offer : { heading: act };

  if (info.isPending) return <Loading what="the addresses of your account" rows={3} />;
  if (!info.data) return <ErrorPanel page what="The addresses could not be read" error={asApiError(info.error)} onRetry={() => void info.refetch()} />;
  const regions = info.data.regions;
  const region = regions.find(({ name }) => name === regionName) ?? regions.find(({ client_urls: urls }) => urls[0] === info.data.client_urls[0]);
  const addresses = region ?? info.data;
  const url = addresses.client_urls[0] ?? '';

  return (
    <>
      <PageHead
        tab="Connect"
        title="Connect"
        facts={<span>Any NATS client, any language. The snippets have your real address, user and stream.</span>}
        actions={
          <ButtonLink look="primary" to="/accounts/$account/credentials" params={{ account }} search={{ create: true }}>
            <IconPlus size={15} stroke={1.8} aria-hidden="true" />
            Create credential
          </ButtonLink>
        }
      />
      <div className="connect-grid">
        <div>
          {region && regions.length > 1 ? (
            <div className="toolbar">
              <Views label="Region" value={region.name} onChange={setRegionName} options={regions.map(({ name }) => ({ value: name, label: name }))} />
              <span className="small ink3">Connect to the nearest region. Give a client the addresses of several, and it fails over by itself.</span>
            </div>
          ) : null}
          <div className="triple">
            <Select label="As user" value={user} none="no user yet" options={active.map((entry) => entry.name)} onChange={setUserName} />
            <Select label="Stream" value={stream} none="none: plain messages" options={streamList.map((entry) => entry.name)} onChange={(value) => { setStreamName(value); setConsumerName(null); }} />
            {chosen ? <Select label="Consumer" value={reading.existing ?? ''} none={reading.fresh && `a new one: ${reading.fresh}`} options={reading.names} onChange={setConsumerName} /> : <NoConsumer />}
          </div>
          {offer?.heading === 'Consume' && chosen && (reading.existing || chosen.retention !== 'limits') ? (
            <p className="finding small ink2" role="status" style={{ marginTop: 10 }}>
              <StateMark state="watch" size={14} hidden="Warning" />
              This takes real messages and acknowledges them: {reading.existing ? `other clients of ${reading.existing} will not get them` : `${chosen.name} may then remove them`}.
            </p>
          ) : null}
          {reading.error ? <ErrorLine error={asApiError(reading.error)} /> : null}
          <ClientCode url={url} user={user || undefined} offer={offer}>
            <div className="line">
              <Views label="What the code does" value={act} onChange={setAct} options={ACTS.map((value) => ({ value, label: value }))} />
            </div>
          </ClientCode>
        </div>
        <div>
          <Section title="First connection" first>
            <FirstConnection state={onboarding.data} />
          </Section>
          <Section title="Addresses">
            <div className="stack">
              {addresses.client_urls.length ? <div className="label">Clients</div> : null}
              {addresses.client_urls.map((address) => (
                <Command key={address} what="client address">
                  {address}
                </Command>
              ))}
              {addresses.websocket_urls.length ? <div className="label">WebSocket</div> : null}
              {addresses.websocket_urls.map((address) => (
                <Command key={address} what="WebSocket address">
                  {address}
                </Command>
              ))}
              <a className="small" href="/help/guide/credentials-and-permissions#passwords-and-tokens" target="_blank" rel="noreferrer">
                Connect with a password or token
              </a>
              {info.data.mqtt_url ? (
                <Link className="small" to="/accounts/$account/mqtt" params={{ account }}>
                  Connect an MQTT device
                </Link>
              ) : null}
              <p className="tiny ink3">
                {info.data.tls_required ? 'TLS is required.' : 'Plain TCP: this is a local or development broker.'}
                {info.data.server_version ? ` Broker ${info.data.server_version}.` : ''}
              </p>
              {info.data.account_public_key ? (
                <>
                  <div className="label">Account public key</div>
                  <Command what="account public key">{info.data.account_public_key}</Command>
                </>
              ) : null}
            </div>
          </Section>
        </div>
      </div>
    </>
  );
}

function NoConsumer() {
  return (
    <Field label="Consumer">
      {(id) => (
        <span className="input mono locked">
          <input id={id} readOnly value="choose a stream first" />
        </span>
      )}
    </Field>
  );
}
