/** What a failover mirror copies from its origin beside messages: consumers, removals and source positions. */
package io.penstock.jetstream.failover;
