/** The replicated state of consumers: configuration, progress and the rules for changing them. */
package io.penstock.jetstream.state.consumer;
