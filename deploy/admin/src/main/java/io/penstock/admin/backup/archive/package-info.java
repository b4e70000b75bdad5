/** The format of a backup: encrypted parts, and a manifest that is written last. */
package io.penstock.admin.backup.archive;
