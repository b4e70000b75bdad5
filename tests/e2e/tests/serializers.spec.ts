import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { addresses, root } from '../support/stack.ts';
import { expect, test } from '../support/tenants.ts';

test("Confluent's serializers round-trip each format, and the stream refuses a cut payload", async ({ guest }) => {
  const account = `/accounts/${guest.account}`;
  const { organization_id } = await guest.call<{ organization_id: string }>('GET', account);
  const { secret } = await guest.call<{ secret: string }>('POST', '/me/tokens', {
    name: 'serializers',
    organization_id,
    scopes: ['schemas:read', 'schemas:write', 'streams:write'],
  });
  const env = {
    ...process.env,
    ACCOUNT_URL: addresses().api + account,
    PENSTOCK_TOKEN: secret,
    NATS_URL: addresses().client,
    NATS_CREDS: guest.creds,
  };
  const program = join(root, 'tests/e2e/clients/serializers.py');
  const output = execFileSync(process.env.PENSTOCK_PYTHON ?? 'python3', [program], { env, encoding: 'utf8' });
  expect(output).toBe('avro 19001\njson 19001\nprotobuf 19001\ntext 19001\n');
});
