/** Where backups lie: a folder or an S3 bucket. */
package io.penstock.admin.backup.store;
