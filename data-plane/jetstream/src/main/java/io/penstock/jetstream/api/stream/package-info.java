/** Requests that the leader of a stream answers. */
package io.penstock.jetstream.api.stream;
