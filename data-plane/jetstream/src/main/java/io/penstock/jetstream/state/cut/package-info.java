/** What an origin and its standby keep between two cuts. Pure. */
package io.penstock.jetstream.state.cut;
