/** The leader's side of mirrors and sources: it reads each origin through a push consumer and puts the messages into the log. */
package io.penstock.jetstream.sourcing;
