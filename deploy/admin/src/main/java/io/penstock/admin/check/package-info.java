/** {@code penstock-admin check}: uses an installation as a new tenant would. */
package io.penstock.admin.check;
