package io.penstock.controlplane.platform.web;

import jakarta.ws.rs.ConstrainedTo;
import jakarta.ws.rs.RuntimeType;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Binds the {@link Body} parameters of resource methods. {@link RequestBounds} has limited their size. */
@Provider
@ConstrainedTo(RuntimeType.SERVER)
public class BodyReader implements MessageBodyReader<Body<?>> {
    private final Bodies bodies;

    BodyReader(Bodies bodies) {
        this.bodies = bodies;
    }

    @Override
    public boolean isReadable(Class<?> type, Type generic, Annotation[] annotations, MediaType media) {
        return type == Body.class;
    }

    @Override
    public Body<?> readFrom(
            Class<Body<?>> type,
            Type generic,
            Annotation[] annotations,
            MediaType media,
            MultivaluedMap<String, String> headers,
            InputStream in)
            throws IOException {
        return bodies.of(in.readAllBytes(), (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0]);
    }
}
