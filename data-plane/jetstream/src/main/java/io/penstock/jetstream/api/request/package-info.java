/** What all requests share: bodies, views and replies. */
package io.penstock.jetstream.api.request;
