package io.penstock.controlplane.platform.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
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
    private final RequestInfo request;

    BodyReader(Bodies bodies, RequestInfo request) {
        this.bodies = bodies;
        this.request = request;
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
        byte[] bytes = in.readAllBytes();
        // A POST may leave its body out. Read as an empty object, the missing body of a PUT would erase the resource.
        if (bytes.length == 0 && ("PUT".equals(request.method()) || "PATCH".equals(request.method()))) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body is missing. Send a JSON object.");
        }
        return bodies.of(bytes, (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0]);
    }
}
