/** The operator's command, {@code penstock-admin}. Each group of commands has a package of its own. */
package io.penstock.admin;
