/** The kinds of state that only some streams have, and the interfaces through which the state machine uses them. */
package io.penstock.jetstream.state.feature;
