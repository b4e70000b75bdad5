/**
 * An entitlement combines plan, overrides, dunning, suspension and budget restrictions. Each change marks the
 * organisation's row stale in its own transaction, and a job recomputes stale rows every second. A row gets a new
 * generation only if its content differs. Generations come from one row that stays locked until the commit, so they
 * become visible in ascending order and a poller with {@code after=N} misses none. They rise but have gaps.
 */
package io.penstock.billing.entitlement;
