package io.penstock.controlplane.platform.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** What the return type does not say about an operation's answer. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Returns {
    /** By default 200, or 204 without a body. */
    int status() default 0;

    /** The schema's name, where the return type is untyped JSON. */
    String schema() default "";

    /** The schema of the answer to {@code dry_run=true}. */
    String dryRun() default "DryRun";

    /** Media types other than JSON. */
    String[] media() default {};

    /** Headers besides X-Request-Id. A body with an etag field implies ETag, and with status 201 also Location. */
    String[] headers() default {};

    String description() default "";
}
