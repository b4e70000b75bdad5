/**
 * Key-value buckets. A mirror stores its keys under the origin's name, as client libraries expect, so it can be
 * promoted only with that name or a transform. For sources the control plane adds the transform, and hides it in
 * answers.
 */
package io.penstock.controlplane.streams.kv;
