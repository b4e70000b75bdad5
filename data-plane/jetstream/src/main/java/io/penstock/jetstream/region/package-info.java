/**
 * Joins the JetStreams of several regions, each with metadata of its own, into one for each account. It copies the
 * regions' lists of streams, forwards requests and merges answers.
 */
package io.penstock.jetstream.region;
