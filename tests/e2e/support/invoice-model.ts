/** A plan whose prices turn a few megabytes into dollars, and what it must cost. Shares no code with billing. */
export const METERED_PLAN = `
    name: Metered
    description: High prices for small amounts.
    versions:
      - version: 1
        price: { USD: 31.07, EUR: 30, GBP: 25, JPY: 4700 }
        limits: unlimited
        meters:
          egress_bytes:
            included: 2 MB
            pricing: graduated
            tiers:
              - { up_to: 10 MB, unit_price: { USD: 1234.5678, EUR: 1, GBP: 1, JPY: 1 } }
              - { unit_price: { USD: 777.77, EUR: 1, GBP: 1, JPY: 1 } }
          storage_byte_seconds:
            included: 0 GB-month
            pricing: per_unit
            unit_price: { USD: 9000000, EUR: 1, GBP: 1, JPY: 1 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
`;

export const FEE_CENTS = 3107;

const GB = 10n ** 9n;

/** The seconds of a month, and how many of them the organisation was on the plan. */
export interface Share {
  month: bigint;
  onPlan: bigint;
}

export function shareOfMonth(since: Date): Share {
  const start = Date.UTC(since.getUTCFullYear(), since.getUTCMonth());
  const end = Date.UTC(since.getUTCFullYear(), since.getUTCMonth() + 1);
  return { month: BigInt((end - start) / 1000), onPlan: BigInt((end - since.getTime()) / 1000) };
}

function roundHalfUp(numerator: bigint, denominator: bigint): number {
  return Number((2n * numerator + denominator) / (2n * denominator));
}

export function proratedFeeCents(share: Share): number {
  return roundHalfUp(BigInt(FEE_CENTS) * share.onPlan, share.month);
}

/**
 * After a plan without meters, the allowance is whole and the first tier shrinks with the time on the plan. Quantities
 * are multiplied by the seconds of the month to stay whole, and prices are in hundredths of a cent.
 */
export function egressCents(bytes: bigint, share: Share): number {
  const excess = (bytes - 2_000_000n) * share.month;
  const tier = 10_000_000n * share.onPlan;
  const first = excess < tier ? excess : tier;
  return roundHalfUp(first * 12_345_678n + (excess - first) * 7_777_700n, 100n * GB * share.month);
}

export function storageCents(byteSeconds: bigint, share: Share): number {
  return roundHalfUp(byteSeconds * 900_000_000n, GB * share.month);
}
