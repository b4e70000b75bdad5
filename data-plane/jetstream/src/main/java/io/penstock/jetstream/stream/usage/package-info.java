/** What a stream that this node leads counts for in its account: what it stores, and what waits to be stored. */
package io.penstock.jetstream.stream.usage;
