/** Carries the client protocol over WebSocket. */
package io.penstock.broker.websocket;
