/** The order in which logins are checked. */
package io.penstock.broker.auth.login;
