/** Rules for e-mail addresses that the services share. */
package io.penstock.support.mail;
