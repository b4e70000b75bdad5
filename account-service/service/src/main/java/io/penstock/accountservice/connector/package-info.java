/** Seals connectors' secrets, and gives them with a NATS user to the worker that holds the lease. */
package io.penstock.accountservice.connector;
