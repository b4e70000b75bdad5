/** JSON, entity tags and statements of HTTP requests. */
package io.penstock.support.web;
