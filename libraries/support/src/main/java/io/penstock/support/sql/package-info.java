/** SQL for what entities do badly. */
package io.penstock.support.sql;
