/** Limits that hold for the sum of what an account uses on all nodes. Knows nothing of streams or of the network. */
package io.penstock.jetstream.quota;
