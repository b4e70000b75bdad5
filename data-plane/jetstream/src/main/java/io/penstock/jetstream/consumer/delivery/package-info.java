/** Finds the next messages of a consumer and hands them to pull requests or a push subject. */
package io.penstock.jetstream.consumer.delivery;
