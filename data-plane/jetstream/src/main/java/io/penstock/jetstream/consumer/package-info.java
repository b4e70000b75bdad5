/** The leader's side of consumers: delivery and acknowledgements. */
package io.penstock.jetstream.consumer;
