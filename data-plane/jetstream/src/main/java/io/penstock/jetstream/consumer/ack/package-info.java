/** What becomes of delivered messages: acknowledgements, timeouts and redeliveries. */
package io.penstock.jetstream.consumer.ack;
