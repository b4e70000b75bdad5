import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { penstock, rememberHome } from './stack.ts';

/** Starts a stack of its own on random ports, or uses the one PENSTOCK_E2E_HOME names. */
export default function startStack(): void {
  const home = process.env.PENSTOCK_E2E_HOME ?? mkdtempSync(join(tmpdir(), 'penstock-e2e-'));
  rememberHome(home);
  if (process.env.PENSTOCK_E2E_HOME) return;
  // Tokens of five minutes are renewed after ten seconds: every journey meets that, not just the one that runs at the time.
  const env = {
    ...process.env,
    QUARKUS_OIDC_TOKEN_REFRESH_TOKEN_TIME_SKEW: '290S',
    PENSTOCK_CONNECTORS_ALLOW: 'localhost',
  };
  const shape = process.env.PENSTOCK_E2E_REGIONS
    ? ['--regions', process.env.PENSTOCK_E2E_REGIONS, '--nodes', process.env.PENSTOCK_E2E_NODES ?? '1']
    : [];
  execFileSync(penstock, ['up', '--home', home, '--ports', 'random', ...shape], { env, stdio: 'inherit' });
}
