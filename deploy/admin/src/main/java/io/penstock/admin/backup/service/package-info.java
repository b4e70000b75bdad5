/** What a backup asks of account-service: accounts, credentials, wrapped keys, and the state of a restore. */
package io.penstock.admin.backup.service;
