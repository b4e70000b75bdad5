/** The API requests that the metadata leader answers in a cluster. */
package io.penstock.jetstream.api.cluster;
