import type { UseFormReturnType } from '@mantine/form';
import { inputProps, textProps } from '../lib/form-input';
import { Choice, Field } from '../ui/Field';
import { FileTextField } from '../ui/FileTextField';
import { CheckField, LinesField, Locked, More, SelectField, TextField } from '../ui/FormFields';
import { DurationField, SizeField } from '../ui/TypedFields';
import type { Connector } from './api';
import type { ConnectorForm } from './connector-form';

export interface FieldsProps {
  form: UseFormReturnType<ConnectorForm>;
  editing?: Connector;
}

const MAX_CONCURRENCY = 16;
const STORED = 'stored; leave empty to keep it';
const option = (value: string) => ({ value, label: value });

/** The address, login and TLS settings of the system at the other end. */
export function RemoteFields(props: FieldsProps) {
  const { type } = props.form.values;
  const Fields = type === 'webhook_out' ? WebhookFields : type.startsWith('kafka') ? KafkaFields : RabbitMqFields;
  return (
    <>
      <Fields {...props} />
      <TlsFields {...props} />
    </>
  );
}

function KafkaFields(props: FieldsProps) {
  const { form, editing } = props;
  return (
    <>
      <LinesField
        required
        label="Bootstrap servers"
        placeholder="kafka.example.com:9092"
        help="Separated by commas, spaces or lines."
        {...textProps(form, 'hosts')}
      />
      {editing ? (
        <Locked label="Topic" value={form.values.topic} why="Another topic needs a new connector." />
      ) : (
        <TextField form={form} path="topic" label="Topic" mono />
      )}
      <LoginFields {...props} />
      {form.values.username ? (
        <Choice
          label="SASL mechanism"
          options={['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'].map(option)}
          {...textProps(form, 'sasl_mechanism')}
        />
      ) : null}
      {form.values.type === 'kafka_out' ? (
        <>
          <TextField
            form={form}
            path="key"
            label="Record key"
            mono
            optional
            placeholder="subject"
            help="subject, token:N (of the subject, from 1), header:Name, original (of a record from Kafka) or none."
          />
          <Choice
            label="Guarantee"
            options={[
              { value: 'exactly_once', label: 'Exactly once' },
              { value: 'at_least_once', label: 'At least once' },
            ]}
            help="Exactly once needs Kafka transactions."
            {...textProps(form, 'guarantee')}
          />
          <SizeField
            label="Maximum request size"
            optional
            unit="B"
            placeholder="9 MiB, or 1 MB for Azure Event Hubs"
            help="Set it if the brokers close the connection at larger requests."
            {...textProps(form, 'max_request_bytes')}
          />
        </>
      ) : null}
    </>
  );
}

function RabbitMqFields(props: FieldsProps) {
  const { form } = props;
  return (
    <>
      <LinesField
        required
        label="Hosts"
        placeholder="rabbit.example.com:5671"
        help="A list of hosts, or an amqps:// URL, which may contain the login and the virtual host."
        {...textProps(form, 'hosts')}
      />
      <LoginFields {...props} />
      <TextField form={form} path="vhost" label="Virtual host" mono optional placeholder="/" />
      {form.values.type === 'rabbitmq_in' ? (
        <>
          <TextField
            form={form}
            path="queue"
            label="Queue"
            mono
            help="It must exist. Copied messages leave the queue, unless it is a stream."
          />
          <CheckField
            text="Drop repeats of a message_id"
            help="Within the stream’s duplicate window. Different messages with the same id are lost."
            checked={form.values.deduplicate}
            onChange={(on) => form.setFieldValue('deduplicate', on)}
          />
        </>
      ) : (
        <div className="pair stacks">
          <TextField form={form} path="exchange" label="Exchange" mono optional placeholder="the default exchange" />
          <TextField
            form={form}
            path="routing_key"
            label="Routing key"
            mono
            optional
            placeholder="the message’s subject"
          />
        </div>
      )}
    </>
  );
}

function WebhookFields(props: FieldsProps) {
  const { form, editing } = props;
  return (
    <>
      <TextField
        form={form}
        path="url"
        label="URL"
        mono
        placeholder={editing ? STORED : 'https://example.com/hooks/orders'}
        help={
          editing ? `The stored URL is at ${editing.webhook?.origin}.` : 'Its path and query are stored as a secret.'
        }
      />
      {form.values.remove_authorization ? null : (
        <SecretField {...props} path="authorization" label="Authorization header" />
      )}
      {editing?.secrets_set.includes('authorization') ? (
        <CheckField
          text="Stop sending the Authorization header"
          checked={form.values.remove_authorization}
          onChange={(on) => form.setFieldValue('remove_authorization', on)}
        />
      ) : null}
      {editing ? (
        <SecretField
          {...props}
          path="signing_secret"
          label="Signing secret"
          help="whsec_ and 24 to 64 bytes in base64."
        />
      ) : null}
      {editing && !form.values.remove_second_signing_secret ? (
        <SecretField
          {...props}
          path="second_signing_secret"
          label="Second signing secret"
          help="Signs each request too, so that the receiver can change its secret."
        />
      ) : null}
      {editing?.secrets_set.includes('second_signing_secret') ? (
        <CheckField
          text="Stop signing with the second secret"
          checked={form.values.remove_second_signing_secret}
          onChange={(on) => form.setFieldValue('remove_second_signing_secret', on)}
        />
      ) : null}
      <TextField
        form={form}
        path="content_type"
        label="Content type"
        mono
        optional
        placeholder="application/octet-stream"
        help="For messages without a Content-Type header. Many receivers need application/json."
      />
      <SelectField
        label="Concurrent requests"
        help="Only 1 keeps the order of messages. With more and with dead letters, a failed message holds up no other."
        options={Array.from({ length: MAX_CONCURRENCY }, (_, at) => option(String(at + 1)))}
        {...textProps(form, 'concurrency')}
      />
      <DurationField
        label="Time-out"
        unit="seconds"
        optional
        placeholder="10s"
        help="How long a call may take, up to 5 minutes."
        {...textProps(form, 'timeout')}
      />
    </>
  );
}

function LoginFields(props: FieldsProps) {
  return (
    <div className="pair stacks">
      <TextField form={props.form} path="username" label="User name" mono optional />
      <SecretField {...props} path="password" label="Password" />
    </div>
  );
}

interface SecretProps extends FieldsProps {
  path: Connector['secrets_set'][number];
  label: string;
  help?: string;
}

function SecretField({ form, editing, path, ...field }: SecretProps) {
  const error = form.errors[path];
  return (
    <Field {...field} optional error={error}>
      {(id, described) => (
        <span className={error ? 'input wrong' : 'input'}>
          <input
            id={id}
            type="password"
            autoComplete="new-password"
            aria-describedby={described}
            placeholder={editing?.secrets_set.includes(path) ? STORED : undefined}
            {...inputProps(form, path)}
          />
        </span>
      )}
    </Field>
  );
}

function TlsFields({ form, editing }: FieldsProps) {
  const { type, tls, ca, certificate, tls_key: key } = form.values;
  const webhook = type === 'webhook_out';
  return (
    <>
      {webhook ? null : (
        <Choice
          label="TLS"
          short
          options={[
            ...(editing ? [] : [{ value: 'auto', label: 'Automatic' }]),
            { value: 'on', label: 'On' },
            { value: 'off', label: 'Off' },
          ]}
          help={
            tls === 'auto'
              ? 'On, unless the address has a scheme without TLS, such as PLAINTEXT:// or amqp://.'
              : 'A public address requires TLS.'
          }
          {...textProps(form, 'tls')}
        />
      )}
      {webhook || tls !== 'off' ? (
        <More
          title="Certificates"
          open={Boolean(editing?.tls.ca || editing?.tls.certificate || ca || certificate || key)}
        >
          <FileTextField
            label="CA certificates"
            optional
            help="PEM. They replace the public authorities."
            {...textProps(form, 'ca')}
          />
          <FileTextField
            label="Client certificate"
            optional
            help="PEM, with its chain."
            {...textProps(form, 'certificate')}
          />
          <FileTextField
            label="Client key"
            optional
            help="Unencrypted PEM."
            placeholder={editing?.secrets_set.includes('tls_key') ? STORED : undefined}
            {...textProps(form, 'tls_key')}
          />
        </More>
      ) : null}
    </>
  );
}
