/** What all parts of one broker share: its current options and identity, and the listeners to its events. */
package io.penstock.broker.context;
