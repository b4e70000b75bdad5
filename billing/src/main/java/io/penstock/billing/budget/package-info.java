/**
 * Budgets and their enforcement. Spending beyond a budget is settled a minute after enforcement, once intake has caught
 * up. If the month ends first, it is not credited.
 */
package io.penstock.billing.budget;
