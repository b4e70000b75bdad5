/** What the services' connections to the broker share. */
package io.penstock.support.nats;
