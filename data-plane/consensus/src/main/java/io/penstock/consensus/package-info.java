/** The replicated log as state machines see it, the loops that they run on, and the log with one voter. */
package io.penstock.consensus;
