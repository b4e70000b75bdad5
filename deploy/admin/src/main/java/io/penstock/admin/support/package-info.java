/** What all commands share: settings, errors and JSON. */
package io.penstock.admin.support;
