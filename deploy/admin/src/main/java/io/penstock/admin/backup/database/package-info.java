/** Dumps and restores the four PostgreSQL databases with pg_dump and pg_restore. */
package io.penstock.admin.backup.database;
