/** How long work is run: progress lines, several items at a time, and repeated attempts. */
package io.penstock.admin.backup.work;
