/** The leader's side of the requests that clients' nodes number and resend. */
package io.penstock.jetstream.stream.resend;
