/** What a mirror or source copies, and how far it has come. Pure. */
package io.penstock.jetstream.state.source;
