/** What {@code penstock-admin backup} needs beside accounts and keys: usage reports, its results, and the end of a restore. */
package io.penstock.accountservice.backup;
