import { readFileSync } from 'node:fs';
import { connect as connectTo, credsAuthenticator, tokenAuthenticator } from '@nats-io/transport-node';

/** Uses the URL in the variable, or else NATS_URL. */
export function connect(variable = 'NATS_URL') {
  const { NATS_URL: url, NATS_CREDS: creds, NATS_TOKEN_FILE: token } = process.env;
  if (!url) throw new Error('set NATS_URL');
  const [authenticator] = [
    ...(creds ? [credsAuthenticator(() => readFileSync(creds))] : []),
    ...(token ? [tokenAuthenticator(() => readFileSync(token, 'utf8'))] : []),
  ];
  return connectTo({ servers: process.env[variable] ?? url, authenticator });
}
