/** Auth callout: asks a service of an account who a connection is, and verifies its answer. */
package io.penstock.broker.callout;
