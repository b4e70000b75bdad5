/** What a stream remembers so that it stores a resent or forwarded publish once. */
package io.penstock.jetstream.state.resend;
