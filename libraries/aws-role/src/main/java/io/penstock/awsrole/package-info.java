/** Short-lived S3 keys from the AWS SDK's providers, for the archive and for backups. */
package io.penstock.awsrole;
