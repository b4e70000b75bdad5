/** Rules for e-mail addresses and sending that the services share. */
package io.penstock.support.mail;
