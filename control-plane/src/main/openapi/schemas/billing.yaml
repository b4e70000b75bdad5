# Billing's answers, which the control plane passes on.

Currency:
  type: string
  description: 'ISO 4217 code. Amounts are integers in its minor unit: 2900 USD is $29.00, 2900 JPY is ¥2,900.'
  pattern: ^[A-Z]{3}$
  examples: [USD]

Meter:
  type: string
  description: What is measured. Stored bytes count every replica, and archived bytes count once.
  enum: [egress_bytes, ingress_bytes, messages_out, messages_in, storage_byte_seconds, connections_max, archive_byte_seconds,
    write_bytes, protocol_bytes, rest_bytes, cross_region_bytes]

LimitName:
  type: string
  description: The first ten are pooled per organisation, the others are ceilings for each account. The last five are rates on
    each node; where limits are given by name, a rate that is left out is unlimited.
  enum: [accounts, projects, members, connections, storage_bytes, memory_bytes, streams, consumers, archive_bytes, connectors,
    subscriptions, payload_bytes, imports, exports, leaf_nodes, max_ack_pending, schema_versions,
    messages_per_second, bytes_per_second, api_calls_per_second, connects_per_second, egress_bytes_per_second]

StandingState:
  type: string
  description: No state deletes data by itself.
  enum: [active, trialing, past_due, restricted, suspended, pending_deletion]

BudgetAction:
  type: string
  description: What happens at 100 %. `alert` only mails, `throttle` slows publishing to 100 messages and 100 KiB a second for
    each account on each node, `block_growth` refuses writes to streams, `stop_publish` also core publishes, `stop_all` closes
    and refuses connections.
  enum: [alert, throttle, block_growth, stop_publish, stop_all]

TaxStatus:
  type: string
  description: Whether a tax id is given, and whether staff have verified it.
  enum: [none, unverified, valid]

PlanTier:
  type: object
  required: [up_to, unit_price]
  properties:
    up_to: {type: [string, 'null'], description: 'In the meter''s `unit`, counted from the end of the allowance. Null for the last
        tier.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    unit_price: {type: string, description: 'In the major unit of the currency, for one `unit` or one package.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}

PlanMeter:
  type: object
  required: [meter, unit, included, capped, pricing, package_size, tiers]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    unit: {type: string, description: A GB is 10^9 bytes., enum: [GB, GB-month, connections]}
    included: {type: string, description: 'The allowance of a month, in `unit`.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    capped: {type: boolean, description: 'Publishing stops when the allowance is used up, and clients are disconnected at 120%.
      For `rest_bytes`, only those transfers stop.'}
    pricing: {type: [string, 'null'], description: Null if use is not charged., enum: [per_unit, graduated, volume, package, null]}
    package_size: {type: [string, 'null'], description: In `unit`., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    tiers: {type: array, items: {$ref: '#/components/schemas/PlanTier'}}

Plan:
  type: object
  required: [key, version, name, description, currency, price, trial_days, default, limits, meters]
  properties:
    key: {type: string, examples: [developer]}
    version: {type: integer, format: int64}
    name: {type: string}
    description: {type: string}
    currency: {$ref: '#/components/schemas/Currency'}
    price: {type: integer, description: 'For a month, before tax. In the minor unit of the currency.', format: int64}
    trial_days: {type: integer, format: int64}
    default: {type: boolean, description: 'New organisations start on it, and a cancellation leads to it.'}
    limits: {type: object, description: By `LimitName`; -1 is unlimited., additionalProperties: {type: integer, format: int64}}
    meters: {type: array, items: {$ref: '#/components/schemas/PlanMeter'}}

PlanList:
  type: object
  required: [data]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/Plan'}}

PlanEstimateLine:
  type: object
  required: [meter, amount, over_limit]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    amount: {type: integer, description: For use beyond the allowance. In the minor unit of the currency., format: int64}
    over_limit: {type: boolean, description: The plan does not allow this much.}

PlanEstimate:
  type: object
  required: [plan, currency, total, lines]
  properties:
    plan: {type: string, description: Key of the plan.}
    currency: {$ref: '#/components/schemas/Currency'}
    total: {type: integer, description: The monthly fee and the lines. In the minor unit of the currency., format: int64}
    lines: {type: array, items: {$ref: '#/components/schemas/PlanEstimateLine'}}

EstimatedUse:
  type: object
  description: The quantities that were priced, by the names of their parameters.
  required: [egress_bytes, ingress_bytes, write_bytes, protocol_bytes, rest_bytes, cross_region_bytes, storage_bytes, archive_bytes, connections]
  properties:
    egress_bytes: {type: integer, format: int64}
    ingress_bytes: {type: integer, format: int64}
    write_bytes: {type: integer, format: int64}
    protocol_bytes: {type: integer, format: int64}
    rest_bytes: {type: integer, format: int64}
    cross_region_bytes: {type: integer, format: int64}
    storage_bytes: {type: integer, format: int64}
    archive_bytes: {type: integer, format: int64}
    connections: {type: integer, format: int64}

PlanEstimateList:
  type: object
  required: [data, usage]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/PlanEstimate'}}
    usage: {$ref: '#/components/schemas/EstimatedUse'}

Excess:
  type: object
  description: A limit of the new plan that the organisation is over.
  required: [limit, allowed, used]
  properties:
    limit: {$ref: '#/components/schemas/LimitName'}
    allowed: {type: integer, format: int64}
    used: {type: integer, description: -1 if an account is unlimited., format: int64}

ScheduledChange:
  type: object
  required: [plan, version, name, effective_at, excess]
  properties:
    plan: {type: string, description: Key of the plan.}
    version: {type: integer, format: int64}
    name: {type: string}
    effective_at: {type: string, format: date-time}
    excess: {type: array, description: What has to be lowered before then., items: {$ref: '#/components/schemas/Excess'}}

Subscription:
  type: object
  required: [plan, status, period_start, period_end, trial_ends_at, scheduled, standing, etag]
  properties:
    plan: {$ref: '#/components/schemas/Plan'}
    status: {type: string, enum: [active, trialing]}
    period_start: {type: string, format: date-time}
    period_end: {type: string, format: date-time}
    trial_ends_at: {type: [string, 'null'], format: date-time}
    scheduled: {oneOf: [{$ref: '#/components/schemas/ScheduledChange'}, {type: 'null'}]}
    standing: {$ref: '#/components/schemas/Standing'}
    etag: {$ref: '#/components/schemas/ETag'}

PreviewLine:
  type: object
  required: [description, amount]
  properties:
    description: {type: string}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}

ProratedAllowance:
  type: object
  required: [meter, included]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    included: {type: string, description: 'In the `unit` of the plan''s meter.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}

SubscriptionPreview:
  type: object
  required: [plan, kind, effective_at, currency, lines, subtotal, tax, credits_applied, total, feasible, excess, blockers]
  properties:
    plan: {type: string, description: Key of the plan.}
    kind: {type: string, enum: [upgrade, downgrade, none]}
    effective_at: {type: string, format: date-time}
    currency: {$ref: '#/components/schemas/Currency'}
    lines: {type: array, items: {$ref: '#/components/schemas/PreviewLine'}}
    subtotal: {type: integer, description: In the minor unit of the currency., format: int64}
    tax: {type: integer, description: In the minor unit of the currency., format: int64}
    credits_applied: {type: integer, description: Taken from the credit balance and subtracted from `total`. In the minor unit
        of the currency., format: int64}
    total: {type: integer, description: In the minor unit of the currency., format: int64}
    account_limits: {type: array, description: 'How the limits of the accounts that the caller may see would change, by their present
        use.', items: {$ref: '#/components/schemas/AccountLimitChange'}}
    billed_later: {type: boolean, description: 'The total is below the minimum charge, so it goes on the next monthly invoice.'}
    allowances: {type: array, description: What an upgrade includes for the rest of this month., items: {$ref: '#/components/schemas/ProratedAllowance'}}
    feasible: {type: boolean}
    excess: {type: array, items: {$ref: '#/components/schemas/Excess'}}
    blockers: {type: array, description: 'What prevents the change, as sentences for the user.', items: {type: string}}
    warnings: {type: array, description: 'Consequences that do not prevent the change, as sentences for the user.', items: {type: string}}

UsagePoint:
  type: object
  required: [start, quantity, estimated]
  properties:
    start: {type: string, format: date-time}
    quantity: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    estimated: {type: boolean, description: 'Spread over a gap in the reports, or not yet complete.'}

UsageSeries:
  type: object
  required: [meter, project_id, account_id, name, total, points]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    project_id: {type: [string, 'null']}
    account_id: {type: [string, 'null']}
    name: {type: [string, 'null'], description: Of the project or account.}
    total: {type: string, description: The sum; for `connections_max` the maximum., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    points: {type: array, description: Points without use are left out., items: {$ref: '#/components/schemas/UsagePoint'}}

Usage:
  type: object
  description: 'Quantities are in raw units: bytes, messages, byte-seconds, connections.'
  required: [from, to, granularity, series]
  properties:
    from: {type: string, format: date-time}
    to: {type: string, format: date-time}
    granularity: {type: string, enum: [hour, day, month]}
    series: {type: array, items: {$ref: '#/components/schemas/UsageSeries'}}

UsageSummaryLine:
  type: object
  required: [description, meter, amount]
  properties:
    description: {type: string}
    meter: {oneOf: [{$ref: '#/components/schemas/Meter'}, {type: 'null'}]}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}

UsageSummaryMeter:
  type: object
  required: [meter, unit, quantity, included, amount]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    unit: {type: string}
    quantity: {type: string, description: In `unit`., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    included: {type: string, description: 'The `quantity` at which the present plan''s allowance ends: `plan_included`, plus the
        traffic or storage used on earlier plans this month. 0 without an allowance.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}
    plan_quantity: {type: string, description: 'The use since the present plan began, within this month. A decimal number in `unit`.',
      pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    plan_included: {type: string, description: 'What earlier plans have left of the month''s allowance, as it is billed. A decimal
        number in `unit`.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}

UsageSummaryProject:
  type: object
  required: [project_id, name, amount]
  properties:
    project_id: {type: [string, 'null']}
    name: {type: string}
    amount: {type: integer, description: Its share of the usage charges. In the minor unit of the currency., format: int64}

UsageSummary:
  type: object
  description: The present month, before tax.
  required: [now, period, period_start, period_end, currency, month_to_date, forecast, forecast_low, forecast_high, next_invoice_at,
    balance_due, credit_balance, updated_at, lines, meters, projects]
  properties:
    now: {type: string, description: The time of billing's clock., format: date-time}
    period: {type: string, pattern: '^[0-9]{4}-[0-9]{2}$', examples: [2026-12]}
    period_start: {type: string, format: date-time}
    period_end: {type: string, format: date-time}
    currency: {$ref: '#/components/schemas/Currency'}
    month_to_date: {type: integer, description: In the minor unit of the currency., format: int64}
    forecast: {type: integer, description: In the minor unit of the currency., format: int64}
    forecast_low: {type: integer, description: In the minor unit of the currency., format: int64}
    forecast_high: {type: integer, description: In the minor unit of the currency., format: int64}
    next_invoice_at: {type: string, format: date-time}
    invoice_expected: {type: boolean, description: 'False while no fee or usage is left to bill. No invoice then comes at `next_invoice_at`.'}
    balance_due: {type: integer, description: In the minor unit of the currency., format: int64}
    credit_balance: {type: integer, description: In the minor unit of the currency., format: int64}
    updated_at: {type: [string, 'null'], description: When usage last arrived., format: date-time}
    lines: {type: array, items: {$ref: '#/components/schemas/UsageSummaryLine'}}
    meters: {type: array, items: {$ref: '#/components/schemas/UsageSummaryMeter'}}
    projects: {type: array, items: {$ref: '#/components/schemas/UsageSummaryProject'}}
    first_payment: {oneOf: [{$ref: '#/components/schemas/FirstPayment'}, {type: 'null'}]}

FirstPayment:
  type: object
  description: Until its payments cover the monthly fee, an organisation on a paid plan has these caps and lower byte rates.
  required: [missing, caps]
  properties:
    missing: {type: integer, description: 'What the payment still lacks, in the minor unit of the currency.', format: int64}
    caps: {type: array, items: {$ref: '#/components/schemas/FirstPaymentCap'}}

FirstPaymentCap:
  type: object
  required: [meter, used, cap]
  properties:
    meter: {$ref: '#/components/schemas/Meter'}
    used: {type: string, description: 'GB on plans that are not paid for, in all months.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    cap: {type: string, description: In GB., pattern: '^-?[0-9]+(\.[0-9]+)?$'}

UsageEstimate:
  type: object
  required: [currency, gb_months, included_gb_months, amount, amount_without_allowance, priced]
  properties:
    currency: {$ref: '#/components/schemas/Currency'}
    gb_months: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    included_gb_months: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    amount: {type: integer, description: After the plan's allowance. In the minor unit of the currency., format: int64}
    amount_without_allowance: {type: integer, description: In the minor unit of the currency., format: int64}
    priced: {type: boolean, description: False if the plan does not charge for storage.}
    archive: {$ref: '#/components/schemas/ArchiveEstimate'}

ArchiveEstimate:
  description: The cost of `archive_bytes`, if the request gave them. It comes on top of the cost of storage.
  type: object
  required: [currency, gb_months, included_gb_months, amount, amount_without_allowance, priced]
  properties:
    currency: {$ref: '#/components/schemas/Currency'}
    gb_months: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    included_gb_months: {type: string, pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    amount: {type: integer, description: After the plan's allowance. In the minor unit of the currency., format: int64}
    amount_without_allowance: {type: integer, description: In the minor unit of the currency., format: int64}
    priced: {type: boolean, description: False if the plan does not charge for the archive.}

Party:
  type: object
  required: [name, address, country, tax_id]
  properties:
    name: {type: string}
    address: {type: array, description: Lines of the address., items: {type: string}}
    country: {type: [string, 'null']}
    tax_id: {type: [string, 'null']}

InvoiceLine:
  type: object
  required: [id, kind, description, meter, period_start, period_end, quantity, unit, included, unit_price, amount, tax]
  properties:
    id: {type: string}
    kind: {type: string, enum: [flat, usage, proration, adjustment, credit, carried_balance]}
    description: {type: string}
    meter: {oneOf: [{$ref: '#/components/schemas/Meter'}, {type: 'null'}]}
    period_start: {type: [string, 'null'], format: date-time}
    period_end: {type: [string, 'null'], format: date-time}
    quantity: {type: [string, 'null'], description: In `unit`., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    unit: {type: [string, 'null']}
    included: {type: [string, 'null'], description: In `unit`., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    unit_price: {type: [string, 'null'], description: In the major unit of the currency., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}
    tax: {type: integer, description: In the minor unit of the currency., format: int64}

InvoiceSummary:
  type: object
  description: An invoice without its lines.
  required: [id, number, kind, status, currency, period_start, period_end, issued_at, due_at, paid_at, subtotal, tax, tax_rate,
    tax_note, credits_applied, total, amount_paid, amount_due, corrects, seller, customer, po_number, payment_instructions]
  properties:
    id: {type: string}
    number: {type: string}
    kind: {type: string, enum: [invoice, credit_note]}
    status: {type: string, enum: [open, paid, void, uncollectible]}
    currency: {$ref: '#/components/schemas/Currency'}
    period_start: {type: string, format: date-time}
    period_end: {type: string, format: date-time}
    issued_at: {type: string, format: date-time}
    due_at: {type: [string, 'null'], format: date-time}
    paid_at: {type: [string, 'null'], format: date-time}
    subtotal: {type: integer, description: In the minor unit of the currency., format: int64}
    tax: {type: integer, description: In the minor unit of the currency., format: int64}
    tax_rate: {type: string, description: In percent., pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    tax_note: {type: [string, 'null']}
    credits_applied: {type: integer, description: In the minor unit of the currency., format: int64}
    total: {type: integer, description: In the minor unit of the currency., format: int64}
    amount_paid: {type: integer, description: In the minor unit of the currency., format: int64}
    amount_due: {type: integer, description: In the minor unit of the currency., format: int64}
    corrects: {type: [string, 'null'], description: The invoice that a credit note corrects.}
    seller: {$ref: '#/components/schemas/Party'}
    customer: {$ref: '#/components/schemas/Party'}
    po_number: {type: [string, 'null']}
    payment_instructions: {type: [string, 'null']}

Invoice:
  type: object
  description: Amounts and lines never change after it is issued.
  required: [id, number, kind, status, currency, period_start, period_end, issued_at, due_at, paid_at, subtotal, tax, tax_rate,
    tax_note, credits_applied, total, amount_paid, amount_due, corrects, seller, customer, po_number, payment_instructions, lines]
  x-fields: {of: InvoiceSummary}
  properties:
    lines: {type: array, items: {$ref: '#/components/schemas/InvoiceLine'}}

BilledHour:
  type: object
  required: [hour, account_id, account_name, quantity, estimated]
  properties:
    hour: {type: string, format: date-time}
    account_id: {type: [string, 'null']}
    account_name: {type: [string, 'null']}
    quantity: {type: string, description: 'In raw units, as billed.', pattern: '^-?[0-9]+(\.[0-9]+)?$'}
    estimated: {type: boolean}

PaymentResult:
  type: object
  required: [status, url]
  properties:
    status: {type: string, enum: [paid, pending, requires_action]}
    url: {type: [string, 'null'], description: 'With `requires_action`: the provider''s page that completes the payment.'}

Credit:
  type: object
  required: [id, state, currency, amount, remaining, reason, expires_at, created_at]
  properties:
    id: {type: string}
    state: {type: string, description: Tenants see granted credits only., enum: [granted, pending_approval, reversed, rejected]}
    origin: {type: string, enum: [goodwill, prepayment, overpayment, credit_note]}
    currency: {$ref: '#/components/schemas/Currency'}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}
    remaining: {type: integer, description: In the minor unit of the currency., format: int64}
    reason: {type: string}
    expires_at: {type: [string, 'null'], format: date-time}
    created_at: {type: string, format: date-time}

BillingProfile:
  type: object
  description: Exists always and is empty at first.
  required: [legal_name, address_line1, address_line2, postal_code, city, region, country, tax_id, po_number, tax_status, emails,
    currency, currency_fixed, complete, etag]
  properties:
    legal_name: {type: [string, 'null']}
    address_line1: {type: [string, 'null']}
    address_line2: {type: [string, 'null']}
    postal_code: {type: [string, 'null']}
    city: {type: [string, 'null']}
    region: {type: [string, 'null']}
    country: {type: [string, 'null'], description: 'ISO 3166-1 alpha-2, such as `DE`.'}
    tax_id: {type: [string, 'null']}
    po_number: {type: [string, 'null'], description: Printed on invoices.}
    tax_status: {$ref: '#/components/schemas/TaxStatus'}
    emails: {type: array, description: Who gets invoices and reminders besides the owners., items: {type: string}}
    currency: {$ref: '#/components/schemas/Currency'}
    currency_fixed: {type: boolean, description: The currency can no longer be changed.}
    complete: {type: boolean, description: A paid plan needs a complete profile.}
    etag: {$ref: '#/components/schemas/ETag'}

Card:
  type: object
  required: [brand, last4, exp_month, exp_year]
  properties:
    brand: {type: string}
    last4: {type: string}
    exp_month: {type: integer, format: int64}
    exp_year: {type: integer, format: int64}

PaymentMethod:
  type: object
  required: [method, card_available, card, instructions]
  properties:
    method: {type: string, enum: [bank_transfer, card]}
    card_available: {type: boolean, description: Whether this installation takes cards.}
    card: {oneOf: [{$ref: '#/components/schemas/Card'}, {type: 'null'}]}
    instructions: {type: [string, 'null'], description: How to pay by bank transfer.}

CardSetup:
  type: object
  required: [url]
  properties:
    url: {type: string, description: The provider's page for entering a card. It returns to the console.}

Budget:
  type: object
  required: [id, name, project_id, amount, currency, thresholds, action, recipients, spent, forecast, fired, enforced, lifted_until,
    created_at, etag]
  properties:
    id: {type: string}
    name: {type: string}
    project_id: {type: [string, 'null'], description: A project's budget counts its share of the usage charges and restricts its
        accounts only.}
    amount: {type: integer, description: 'For a month, before tax. In the minor unit of the currency.', format: int64}
    currency: {$ref: '#/components/schemas/Currency'}
    thresholds: {type: array, description: Percentages of `amount` at which a mail is sent., items: {type: integer, format: int64}}
    action: {$ref: '#/components/schemas/BudgetAction'}
    recipients: {type: array, items: {type: string}}
    spent: {type: integer, description: This month. In the minor unit of the currency., format: int64}
    forecast: {type: integer, description: In the minor unit of the currency., format: int64}
    fired: {type: array, description: Thresholds reached this month., items: {type: integer, format: int64}}
    enforced: {type: boolean, description: The action is in force.}
    lifted_until: {type: [string, 'null'], format: date-time}
    created_at: {type: string, format: date-time}
    etag: {$ref: '#/components/schemas/ETag'}
    warning: {type: [string, 'null'], description: Set if the budget restricts and the plan's monthly fee alone uses it up.}
