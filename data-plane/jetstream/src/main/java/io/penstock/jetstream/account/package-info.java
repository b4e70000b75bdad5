/** An account on a node: limits, stream directory, usage and quotas, and its context on each loop. */
package io.penstock.jetstream.account;
