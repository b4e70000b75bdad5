/** Transactions, and SQL for what entities do badly. */
package io.penstock.support.sql;
