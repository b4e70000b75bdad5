/** The commands that back up and restore a whole installation. */
package io.penstock.admin.backup;
