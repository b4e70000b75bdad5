# Billing's answers about the seller's books, which the staff routes pass on.

TenantInvoice:
  type: object
  required: [org_id, invoice]
  properties:
    org_id: {type: string}
    invoice: {$ref: '#/components/schemas/InvoiceSummary'}
    overdue: {type: boolean, description: It is open and past its due date.}

PendingCredit:
  type: object
  required: [org_id, tenant_name, recorded_by, credit]
  properties:
    org_id: {type: string}
    tenant_name: {type: string}
    recorded_by: {type: string, description: 'The id of the staff member, who cannot approve it.'}
    credit: {$ref: '#/components/schemas/Credit'}

BillingHold:
  type: object
  required: [state, held_at, released_at, problem, unplaced_charges]
  properties:
    state: {type: string, enum: [running, held, releasing], description: 'Billing issues, charges and duns only while it is running.'}
    held_at: {type: [string, 'null'], format: date-time}
    released_at: {type: [string, 'null'], format: date-time}
    problem: {type: [string, 'null'], description: Why the release has not ended yet. Billing keeps trying.}
    unplaced_charges: {type: array, items: {type: string}, description: Card charges of organisations that the backup lacks.}

ReceivedPayment:
  type: object
  required: [id, invoice_id, invoice_number, method, currency, amount, refunded, reference, created_at, reversed_at]
  properties:
    id: {type: string}
    invoice_id: {type: string}
    invoice_number: {type: string}
    method: {type: string, enum: [card, bank_transfer]}
    currency: {$ref: '#/components/schemas/Currency'}
    amount: {type: integer, description: In the minor unit of the currency., format: int64}
    refunded: {type: integer, description: In the minor unit of the currency., format: int64}
    reference: {type: [string, 'null'], description: 'Of the bank transfer, or the card provider''s id.'}
    created_at: {type: string, format: date-time}
    reversed_at: {type: [string, 'null'], format: date-time}

Books:
  type: object
  required: [currency, currencies, from, to, accounts, taxes]
  properties:
    currency: {$ref: '#/components/schemas/Currency'}
    currencies: {type: array, description: All of the catalogue., items: {$ref: '#/components/schemas/Currency'}}
    from: {type: string, format: date-time}
    to: {type: string, description: Exclusive., format: date-time}
    accounts: {type: array, items: {$ref: '#/components/schemas/BooksAccount'}}
    taxes: {type: array, items: {$ref: '#/components/schemas/BooksTax'}}

BooksAccount:
  type: object
  description: An account of the ledger, in the minor unit of the currency. A debit balance is positive.
  required: [account, opening, debits, credits, closing]
  properties:
    account: {type: string, enum: [receivable, carried, cash, revenue, tax, customer_credit, goodwill]}
    opening: {type: integer, format: int64}
    debits: {type: integer, format: int64}
    credits: {type: integer, format: int64}
    closing: {type: integer, format: int64}

BooksTax:
  type: object
  description: The invoices and credit notes that were issued in the period for one country and rate.
  required: [country, rate, reverse_charge, net, tax, documents]
  properties:
    country: {type: string}
    rate: {type: string, description: In percent.}
    reverse_charge: {type: boolean}
    net: {type: integer, description: In the minor unit of the currency., format: int64}
    tax: {type: integer, description: In the minor unit of the currency., format: int64}
    documents: {type: integer, format: int64}

BooksExportPart:
  type: object
  required: [text, next]
  properties:
    text: {type: string, description: 'Up to 5,000 rows of CSV. The first part begins with the header.'}
    next: {type: [string, 'null'], description: 'Pass it as `after`. Null in the last part.'}
