/** The replicated state of a stream's archive, and the records that change it. */
package io.penstock.jetstream.state.archive;
