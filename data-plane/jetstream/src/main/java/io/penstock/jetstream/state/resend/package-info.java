/** What a stream remembers so that it stores a resent publish once. */
package io.penstock.jetstream.state.resend;
