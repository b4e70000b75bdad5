/**
 * Message tracing: the headers that ask for a trace, and the event that tells what a node did with the message.
 *
 * <p>A route marks a traced message in its list of queue groups, and the receiving node looks at no header without that
 * mark. So stored messages, and messages from nodes that do not announce {@code traces} in INFO, start no trace. Such a
 * node is not sent trace-only messages. A trace-only message reaches only handlers that answer {@code takesTraces}:
 * service imports and streams. A stream checks it without changing state. A trace ends at the border of an account
 * unless {@code allow_trace} is set. A service import then replaces the destination by a reply route, which closes
 * after 10 s without use, or at once if the message went to no other server.
 */
package io.penstock.broker.tracing;
