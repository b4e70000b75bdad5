# The catalogue: who sells, in which currencies, and the plans. docs/operations/billing.md describes a plan's keys.
#
# Billing reads this file again when it changes. A version that has a subscriber cannot be changed or removed:
# add the next version below it. Write amounts with a point and without separators (1234.50).

# Printed on every invoice. Replace it before you issue one.
seller:
  name: Example Seller (set seller in plans.yaml)
  address:
    - 1 Example Street
    - Example City
  country: US
  # tax_id: US123456789

bank_transfer_instructions: |
  Pay by bank transfer and give the invoice number as the reference.
  Ask the seller for the bank details.

payment_terms_days: 14

# What an organisation that has never paid needs for a paid plan. invoice (the default): nothing, but its traffic is capped until it pays.
# payment: a card, or a month's fee in advance. approval: staff assign the plan.
# first_paid_plan: payment

# minimum_charge: a smaller amount is carried to the next invoice. Stripe checks its own minimum in your payout currency.
# credit_approval_above: a larger credit needs a second staff member.
currencies:
  USD: { minimum_charge: 1.00, credit_approval_above: 500 }
  EUR: { minimum_charge: 1.00, credit_approval_above: 500 }
  GBP: { minimum_charge: 1.00, credit_approval_above: 400 }
  JPY: { minimum_charge: 150, credit_approval_above: 75000 }

# By the customer's country. A country without a rate is not taxed. Which rates apply depends on where the seller is
# registered, so none is shipped. The two below only show the form.
tax_rates:
  # DE: 19%
  # CH: 8.1%

# What you pay for a GB, on disk and in a bucket for a month, and the nodes of all regions. Only `check-plans` uses these.
unit_costs: { currency: USD, internet: 0.09, between_zones: 0.02, between_regions: 0.02, disk: 0.08, bucket: 0.023, nodes: 3 }

default_plan: free

# The five rates (messages_per_second and so on) hold for each account on each node. One that is left out is unlimited.
# A version without archive_bytes has no archive, unless its storage is unlimited.
# connectors and schema_versions can be changed in a sold version too. Left out they are 1 and 100, or unlimited where storage is.
plans:
  free:
    name: Free
    description: For trying Penstock and for small projects.
    versions:
      - version: 1
        move_to: 4
        limits:
          accounts: 3
          projects: 3
          members: 5
          connections: 150
          storage_bytes: 15 GiB
          memory_bytes: 384 MiB
          streams: 150
          consumers: 1500
          subscriptions: 10000
          payload_bytes: 1 MiB
          imports: 20
          exports: 20
          leaf_nodes: 4
          max_ack_pending: 20000
          connectors: 1
          schema_versions: 100
        meters:
          egress_bytes: { included: 50 GB, capped: true }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 2
        move_to: 4
        limits:
          accounts: 3
          projects: 3
          members: 5
          connections: 150
          storage_bytes: 15 GiB
          memory_bytes: 384 MiB
          streams: 150
          consumers: 1500
          subscriptions: 10000
          payload_bytes: 1 MiB
          imports: 20
          exports: 20
          leaf_nodes: 4
          max_ack_pending: 20000
          connectors: 1
          schema_versions: 100
          messages_per_second: 50000
          bytes_per_second: 50 MiB
          api_calls_per_second: 1000
          connects_per_second: 200
        meters:
          egress_bytes: { included: 50 GB, capped: true }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 3
        move_to: 4
        limits:
          accounts: 3
          projects: 3
          members: 5
          connections: 150
          storage_bytes: 15 GiB
          archive_bytes: 10 GiB
          memory_bytes: 384 MiB
          streams: 150
          consumers: 1500
          subscriptions: 10000
          payload_bytes: 1 MiB
          imports: 20
          exports: 20
          leaf_nodes: 4
          max_ack_pending: 20000
          connectors: 1
          schema_versions: 100
          messages_per_second: 50000
          bytes_per_second: 50 MiB
          api_calls_per_second: 1000
          connects_per_second: 200
        meters:
          egress_bytes: { included: 50 GB, capped: true }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 4
        limits:
          accounts: 3
          projects: 3
          members: 5
          connections: 150
          storage_bytes: 15 GiB
          archive_bytes: 10 GiB
          memory_bytes: 384 MiB
          streams: 150
          consumers: 1500
          subscriptions: 10000
          payload_bytes: 1 MiB
          imports: 20
          exports: 20
          leaf_nodes: 4
          max_ack_pending: 20000
          connectors: 1
          schema_versions: 100
          messages_per_second: 50000
          bytes_per_second: 16 MiB
          egress_bytes_per_second: 32 MiB
          api_calls_per_second: 1000
          connects_per_second: 200
        meters:
          egress_bytes: { included: 20 GB, capped: true }
          ingress_bytes: { included: 20 GB, capped: true }
          write_bytes: { included: 25 GB, capped: true }
          protocol_bytes: { included: 8 GB, capped: true }
          rest_bytes: { included: 5 GB, capped: true }
          cross_region_bytes: { included: 10 GB, capped: true }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }

  developer:
    name: Developer
    description: For a team's first services in production.
    versions:
      - version: 1
        move_to: 5
        price: { USD: 29, EUR: 27, GBP: 23, JPY: 4400 }
        limits:
          accounts: 10
          projects: 10
          members: 15
          connections: 1000
          storage_bytes: 100 GiB
          memory_bytes: 2 GiB
          streams: 1000
          consumers: 10000
          subscriptions: 50000
          payload_bytes: 1 MiB
          imports: 100
          exports: 100
          leaf_nodes: 10
          max_ack_pending: 50000
          connectors: 5
          schema_versions: 1000
        meters:
          egress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.09, EUR: 0.085, GBP: 0.072, JPY: 14 }
          storage_byte_seconds:
            included: 20 GB-month
            pricing: per_unit
            unit_price: { USD: 0.20, EUR: 0.19, GBP: 0.16, JPY: 30 }
          connections_max:
            included: 500
            pricing: package
            package_size: 100
            unit_price: { USD: 5, EUR: 4.70, GBP: 4, JPY: 750 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 2
        move_to: 5
        price: { USD: 29, EUR: 27, GBP: 23, JPY: 4400 }
        limits:
          accounts: 10
          projects: 10
          members: 15
          connections: 1000
          storage_bytes: 100 GiB
          memory_bytes: 2 GiB
          streams: 1000
          consumers: 10000
          subscriptions: 50000
          payload_bytes: 1 MiB
          imports: 100
          exports: 100
          leaf_nodes: 10
          max_ack_pending: 50000
          connectors: 5
          schema_versions: 1000
          messages_per_second: 200000
          bytes_per_second: 200 MiB
          api_calls_per_second: 2500
          connects_per_second: 500
        meters:
          egress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.09, EUR: 0.085, GBP: 0.072, JPY: 14 }
          storage_byte_seconds:
            included: 20 GB-month
            pricing: per_unit
            unit_price: { USD: 0.20, EUR: 0.19, GBP: 0.16, JPY: 30 }
          connections_max:
            included: 500
            pricing: package
            package_size: 100
            unit_price: { USD: 5, EUR: 4.70, GBP: 4, JPY: 750 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 3
        move_to: 5
        price: { USD: 29, EUR: 27, GBP: 23, JPY: 4400 }
        limits:
          accounts: 10
          projects: 10
          members: 15
          connections: 1000
          storage_bytes: 100 GiB
          archive_bytes: 1 TiB
          memory_bytes: 2 GiB
          streams: 1000
          consumers: 10000
          subscriptions: 50000
          payload_bytes: 1 MiB
          imports: 100
          exports: 100
          leaf_nodes: 10
          max_ack_pending: 50000
          connectors: 5
          schema_versions: 1000
          messages_per_second: 200000
          bytes_per_second: 200 MiB
          api_calls_per_second: 2500
          connects_per_second: 500
        meters:
          egress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.09, EUR: 0.085, GBP: 0.072, JPY: 14 }
          storage_byte_seconds:
            included: 20 GB-month
            pricing: per_unit
            unit_price: { USD: 0.20, EUR: 0.19, GBP: 0.16, JPY: 30 }
          archive_byte_seconds:
            included: 50 GB-month
            pricing: per_unit
            unit_price: { USD: 0.04, EUR: 0.038, GBP: 0.032, JPY: 6 }
          connections_max:
            included: 500
            pricing: package
            package_size: 100
            unit_price: { USD: 5, EUR: 4.70, GBP: 4, JPY: 750 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 4
        move_to: 5
        price: { USD: 29, EUR: 27, GBP: 23, JPY: 4400 }
        limits:
          accounts: 10
          projects: 10
          members: 15
          connections: 1000
          storage_bytes: 100 GiB
          archive_bytes: 1 TiB
          memory_bytes: 2 GiB
          streams: 1000
          consumers: 10000
          subscriptions: 50000
          payload_bytes: 1 MiB
          imports: 100
          exports: 100
          leaf_nodes: 10
          max_ack_pending: 50000
          connectors: 5
          schema_versions: 1000
          messages_per_second: 200000
          bytes_per_second: 200 MiB
          api_calls_per_second: 2500
          connects_per_second: 500
        meters:
          egress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.09, EUR: 0.085, GBP: 0.072, JPY: 14 }
          storage_byte_seconds:
            included: 20 GB-month
            pricing: per_unit
            unit_price: { USD: 0.20, EUR: 0.19, GBP: 0.16, JPY: 30 }
          archive_byte_seconds:
            included: 50 GB-month
            pricing: per_unit
            unit_price: { USD: 0.04, EUR: 0.038, GBP: 0.032, JPY: 6 }
          connections_max:
            included: 500
            pricing: package
            package_size: 100
            unit_price: { USD: 5, EUR: 4.70, GBP: 4, JPY: 750 }
          ingress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3 }
          write_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.06, EUR: 0.056, GBP: 0.048, JPY: 9 }
          protocol_bytes:
            included: 25 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.10, GBP: 0.088, JPY: 17 }
          rest_bytes:
            included: 10 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.10, GBP: 0.088, JPY: 17 }
          cross_region_bytes:
            included: 25 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 5
        price: { USD: 29, EUR: 27, GBP: 23, JPY: 4400 }
        limits:
          accounts: 10
          projects: 10
          members: 15
          connections: 1000
          storage_bytes: 100 GiB
          archive_bytes: 1 TiB
          memory_bytes: 2 GiB
          streams: 1000
          consumers: 10000
          subscriptions: 50000
          payload_bytes: 1 MiB
          imports: 100
          exports: 100
          leaf_nodes: 10
          max_ack_pending: 50000
          connectors: 5
          schema_versions: 1000
          messages_per_second: 200000
          bytes_per_second: 200 MiB
          api_calls_per_second: 2500
          connects_per_second: 500
        meters:
          egress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.12, EUR: 0.112, GBP: 0.096, JPY: 18.5 }
          storage_byte_seconds:
            included: 20 GB-month
            pricing: per_unit
            unit_price: { USD: 0.20, EUR: 0.19, GBP: 0.16, JPY: 30 }
          archive_byte_seconds:
            included: 50 GB-month
            pricing: per_unit
            unit_price: { USD: 0.04, EUR: 0.038, GBP: 0.032, JPY: 6 }
          connections_max:
            included: 500
            pricing: package
            package_size: 100
            unit_price: { USD: 5, EUR: 4.70, GBP: 4, JPY: 750 }
          ingress_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3.1 }
          write_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.06, EUR: 0.056, GBP: 0.048, JPY: 9.2 }
          protocol_bytes:
            included: 25 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.103, GBP: 0.088, JPY: 17 }
          rest_bytes:
            included: 10 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.103, GBP: 0.088, JPY: 17 }
          cross_region_bytes:
            included: 25 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3.1 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }

  pro:
    name: Pro
    description: For many services and heavy traffic.
    versions:
      - version: 1
        move_to: 5
        price: { USD: 199, EUR: 185, GBP: 159, JPY: 30000 }
        limits:
          accounts: 50
          projects: 50
          members: 100
          connections: 10000
          storage_bytes: 1 TiB
          memory_bytes: 16 GiB
          streams: 5000
          consumers: 50000
          subscriptions: 250000
          payload_bytes: 8 MiB
          imports: 500
          exports: 500
          leaf_nodes: 50
          max_ack_pending: 200000
          connectors: 25
          schema_versions: 10000
        meters:
          egress_bytes:
            included: 1 TB
            pricing: graduated
            tiers:
              - { up_to: 10 TB, unit_price: { USD: 0.08, EUR: 0.075, GBP: 0.064, JPY: 12 } }
              - { unit_price: { USD: 0.05, EUR: 0.047, GBP: 0.04, JPY: 7.5 } }
          storage_byte_seconds:
            included: 200 GB-month
            pricing: per_unit
            unit_price: { USD: 0.15, EUR: 0.14, GBP: 0.12, JPY: 23 }
          connections_max:
            included: 2500
            pricing: package
            package_size: 100
            unit_price: { USD: 4, EUR: 3.75, GBP: 3.20, JPY: 600 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 2
        move_to: 5
        price: { USD: 199, EUR: 185, GBP: 159, JPY: 30000 }
        limits:
          accounts: 50
          projects: 50
          members: 100
          connections: 10000
          storage_bytes: 1 TiB
          memory_bytes: 16 GiB
          streams: 5000
          consumers: 50000
          subscriptions: 250000
          payload_bytes: 8 MiB
          imports: 500
          exports: 500
          leaf_nodes: 50
          max_ack_pending: 200000
          connectors: 25
          schema_versions: 10000
          messages_per_second: 500000
          bytes_per_second: 500 MiB
          api_calls_per_second: 5000
          connects_per_second: 2000
        meters:
          egress_bytes:
            included: 1 TB
            pricing: graduated
            tiers:
              - { up_to: 10 TB, unit_price: { USD: 0.08, EUR: 0.075, GBP: 0.064, JPY: 12 } }
              - { unit_price: { USD: 0.05, EUR: 0.047, GBP: 0.04, JPY: 7.5 } }
          storage_byte_seconds:
            included: 200 GB-month
            pricing: per_unit
            unit_price: { USD: 0.15, EUR: 0.14, GBP: 0.12, JPY: 23 }
          connections_max:
            included: 2500
            pricing: package
            package_size: 100
            unit_price: { USD: 4, EUR: 3.75, GBP: 3.20, JPY: 600 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 3
        move_to: 5
        price: { USD: 199, EUR: 185, GBP: 159, JPY: 30000 }
        limits:
          accounts: 50
          projects: 50
          members: 100
          connections: 10000
          storage_bytes: 1 TiB
          archive_bytes: 10 TiB
          memory_bytes: 16 GiB
          streams: 5000
          consumers: 50000
          subscriptions: 250000
          payload_bytes: 8 MiB
          imports: 500
          exports: 500
          leaf_nodes: 50
          max_ack_pending: 200000
          connectors: 25
          schema_versions: 10000
          messages_per_second: 500000
          bytes_per_second: 500 MiB
          api_calls_per_second: 5000
          connects_per_second: 2000
        meters:
          egress_bytes:
            included: 1 TB
            pricing: graduated
            tiers:
              - { up_to: 10 TB, unit_price: { USD: 0.08, EUR: 0.075, GBP: 0.064, JPY: 12 } }
              - { unit_price: { USD: 0.05, EUR: 0.047, GBP: 0.04, JPY: 7.5 } }
          storage_byte_seconds:
            included: 200 GB-month
            pricing: per_unit
            unit_price: { USD: 0.15, EUR: 0.14, GBP: 0.12, JPY: 23 }
          archive_byte_seconds:
            included: 500 GB-month
            pricing: per_unit
            unit_price: { USD: 0.03, EUR: 0.028, GBP: 0.024, JPY: 4.5 }
          connections_max:
            included: 2500
            pricing: package
            package_size: 100
            unit_price: { USD: 4, EUR: 3.75, GBP: 3.20, JPY: 600 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 4
        move_to: 5
        price: { USD: 199, EUR: 185, GBP: 159, JPY: 30000 }
        limits:
          accounts: 50
          projects: 50
          members: 100
          connections: 10000
          storage_bytes: 1 TiB
          archive_bytes: 10 TiB
          memory_bytes: 16 GiB
          streams: 5000
          consumers: 50000
          subscriptions: 250000
          payload_bytes: 8 MiB
          imports: 500
          exports: 500
          leaf_nodes: 50
          max_ack_pending: 200000
          connectors: 25
          schema_versions: 10000
          messages_per_second: 500000
          bytes_per_second: 500 MiB
          api_calls_per_second: 5000
          connects_per_second: 2000
        meters:
          egress_bytes:
            included: 1 TB
            pricing: graduated
            tiers:
              - { up_to: 10 TB, unit_price: { USD: 0.08, EUR: 0.075, GBP: 0.064, JPY: 12 } }
              - { unit_price: { USD: 0.05, EUR: 0.047, GBP: 0.04, JPY: 7.5 } }
          storage_byte_seconds:
            included: 200 GB-month
            pricing: per_unit
            unit_price: { USD: 0.15, EUR: 0.14, GBP: 0.12, JPY: 23 }
          archive_byte_seconds:
            included: 500 GB-month
            pricing: per_unit
            unit_price: { USD: 0.03, EUR: 0.028, GBP: 0.024, JPY: 4.5 }
          connections_max:
            included: 2500
            pricing: package
            package_size: 100
            unit_price: { USD: 4, EUR: 3.75, GBP: 3.20, JPY: 600 }
          ingress_bytes:
            included: 500 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3 }
          write_bytes:
            included: 500 GB
            pricing: per_unit
            unit_price: { USD: 0.06, EUR: 0.056, GBP: 0.048, JPY: 9 }
          protocol_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.10, GBP: 0.088, JPY: 17 }
          rest_bytes:
            included: 50 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.10, GBP: 0.088, JPY: 17 }
          cross_region_bytes:
            included: 250 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }
      - version: 5
        price: { USD: 199, EUR: 185, GBP: 159, JPY: 30000 }
        limits:
          accounts: 50
          projects: 50
          members: 100
          connections: 10000
          storage_bytes: 1 TiB
          archive_bytes: 10 TiB
          memory_bytes: 16 GiB
          streams: 5000
          consumers: 50000
          subscriptions: 250000
          payload_bytes: 8 MiB
          imports: 500
          exports: 500
          leaf_nodes: 50
          max_ack_pending: 200000
          connectors: 25
          schema_versions: 10000
          messages_per_second: 500000
          bytes_per_second: 500 MiB
          api_calls_per_second: 5000
          connects_per_second: 2000
        meters:
          egress_bytes:
            included: 1 TB
            pricing: graduated
            tiers:
              - { up_to: 10 TB, unit_price: { USD: 0.115, EUR: 0.107, GBP: 0.092, JPY: 17.5 } }
              - { unit_price: { USD: 0.11, EUR: 0.103, GBP: 0.088, JPY: 17 } }
          storage_byte_seconds:
            included: 200 GB-month
            pricing: per_unit
            unit_price: { USD: 0.15, EUR: 0.14, GBP: 0.12, JPY: 23 }
          archive_byte_seconds:
            included: 500 GB-month
            pricing: per_unit
            unit_price: { USD: 0.03, EUR: 0.028, GBP: 0.024, JPY: 4.5 }
          connections_max:
            included: 2500
            pricing: package
            package_size: 100
            unit_price: { USD: 4, EUR: 3.75, GBP: 3.20, JPY: 600 }
          ingress_bytes:
            included: 500 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3.1 }
          write_bytes:
            included: 500 GB
            pricing: per_unit
            unit_price: { USD: 0.06, EUR: 0.056, GBP: 0.048, JPY: 9.2 }
          protocol_bytes:
            included: 100 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.103, GBP: 0.088, JPY: 17 }
          rest_bytes:
            included: 50 GB
            pricing: per_unit
            unit_price: { USD: 0.11, EUR: 0.103, GBP: 0.088, JPY: 17 }
          cross_region_bytes:
            included: 250 GB
            pricing: per_unit
            unit_price: { USD: 0.02, EUR: 0.019, GBP: 0.016, JPY: 3.1 }
        dunning: { restrict_after_days: 7, suspend_after_days: 14, pending_deletion_after_days: 44 }

  # Organisations that existed before billing are on this plan, so it must stay.
  unlimited:
    name: Unlimited
    description: No limits and no charges. Staff assign it.
    public: false
    versions:
      - version: 1
        limits: unlimited
        dunning: none
