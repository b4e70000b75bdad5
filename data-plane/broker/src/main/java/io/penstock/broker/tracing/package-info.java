/** Message tracing: the headers that ask for a trace, and the event that tells what a node did with the message. */
package io.penstock.broker.tracing;
