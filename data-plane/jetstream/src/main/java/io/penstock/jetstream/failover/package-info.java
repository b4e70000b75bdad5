/** How a standby copies its origin. {@code origin} and {@code standby} are the two sides, and share only {@code wire}. */
package io.penstock.jetstream.failover;
