/** Calls the operator's routes of account-service. */
package io.penstock.admin.accountservice;
