/** Requests about consumers. */
package io.penstock.jetstream.api.consumer;
