/**
 * Publish, fetch and ack by HTTP. A request becomes operations of an ordinary NATS client on the same socket, and that client's
 * output becomes the response. So this package holds no rule about logins, permissions, rates or leaders.
 */
package io.penstock.broker.http;
