/** The routes of the operator's command, {@code penstock-admin}. */
package io.penstock.accountservice.admin;
