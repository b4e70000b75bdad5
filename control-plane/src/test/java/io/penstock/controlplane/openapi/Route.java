package io.penstock.controlplane.openapi;

import static com.google.common.base.Preconditions.checkArgument;
import static io.penstock.controlplane.openapi.Schemas.JSON;
import static io.penstock.controlplane.openapi.Schemas.object;
import static io.penstock.controlplane.openapi.Schemas.putText;
import static io.penstock.controlplane.openapi.Schemas.reference;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.platform.web.Staff;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.RestResponse;

/** Describes one resource method as an OpenAPI operation, with the conventions that all operations share. */
record Route(Method method, JsonNode components) {
    private static final Map<Integer, String> STATUSES =
            Map.of(200, "OK", 201, "Created", 202, "Accepted", 204, "Done");

    String path() {
        Path path = method.getAnnotation(Path.class);
        String below = path != null ? path.value() : "";
        return method.getDeclaringClass().getAnnotation(Path.class).value()
                + below.replaceAll("\\{(\\w+):[^}]*}", "{$1}");
    }

    String verb() {
        return Stream.of(method.getAnnotations())
                .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow()
                .value()
                .toLowerCase(Locale.ROOT);
    }

    ObjectNode describe() {
        Endpoint endpoint = method.getAnnotation(Endpoint.class);
        Tag own = method.getAnnotation(Tag.class);
        Tag tag = own != null ? own : method.getDeclaringClass().getAnnotation(Tag.class);
        checkArgument(tag != null, "%s needs @Tag", method);
        ObjectNode out = object().put("operationId", endpoint.id());
        out.putArray("tags").add(tag.value());
        out.put("summary", endpoint.summary());
        putText(out, "description", endpoint.description());
        Map<String, JsonNode> parameters = parameters(endpoint);
        parameters
                .values()
                .forEach(parameter -> out.withArrayProperty("parameters").add(parameter));
        for (Parameter parameter : method.getParameters()) {
            addBody(out, parameter);
        }
        out.set("responses", responses(parameters.containsKey("query dry_run")));
        Requires requires = method.getAnnotation(Requires.class);
        Self self = method.getAnnotation(Self.class);
        if (method.isAnnotationPresent(Public.class)) {
            out.putArray("security");
        } else if (requires != null) {
            out.put("x-permission", requires.value().code());
        } else if (self == null || !self.tokens()) {
            out.putArray("security").addObject().putArray("session");
        }
        return method.isAnnotationPresent(Staff.class) ? out.put("x-staff", true) : out;
    }

    /** The parameters by place and name. Annotations on the method override what the signature implies. */
    private Map<String, JsonNode> parameters(Endpoint endpoint) {
        Map<String, JsonNode> out = new LinkedHashMap<>();
        for (Parameter parameter : method.getParameters()) {
            if (parameter.isAnnotationPresent(PathParam.class)) {
                addDeclared(
                        out, "path", parameter.getAnnotation(PathParam.class).value(), parameter);
            } else if (parameter.isAnnotationPresent(QueryParam.class)) {
                addDeclared(
                        out, "query", parameter.getAnnotation(QueryParam.class).value(), parameter);
            } else if (parameter.isAnnotationPresent(HeaderParam.class)) {
                addDeclared(
                        out,
                        "header",
                        parameter.getAnnotation(HeaderParam.class).value(),
                        parameter);
            }
        }
        if (endpoint.dryRun()) {
            addShared(out, "DryRun");
        }
        if (method.getReturnType() == Paging.Page.class) {
            addShared(out, "PageSize");
            addShared(out, "PageAfter");
        }
        for (String name : endpoint.parameters()) {
            addShared(out, name);
        }
        for (Param param : method.getAnnotationsByType(Param.class)) {
            addOwn(out, param.in(), param.name(), String.class, param.doc());
        }
        if (!verb().equals("get") && !method.isAnnotationPresent(Public.class)) {
            addShared(out, "Csrf");
        }
        return out;
    }

    /** A parameter without {@code @Doc} is the first shared one of its place and name, if there is one. */
    private void addDeclared(Map<String, JsonNode> out, String in, String name, Parameter parameter) {
        components
                .path("parameters")
                .propertyStream()
                .filter(shared -> !parameter.isAnnotationPresent(Doc.class)
                        && key(shared.getValue()).equals(in + " " + name))
                .findFirst()
                .ifPresentOrElse(
                        shared -> addShared(out, shared.getKey()),
                        () -> addOwn(out, in, name, parameter.getParameterizedType(), Schemas.doc(parameter)));
    }

    private void addShared(Map<String, JsonNode> out, String name) {
        out.put(
                key(components.path("parameters").required(name)),
                object().put("$ref", "#/components/parameters/" + name));
    }

    private static void addOwn(Map<String, JsonNode> out, String in, String name, Type type, Doc doc) {
        ObjectNode parameter = object().put("name", name).put("in", in);
        if (doc.required() || in.equals("path")) {
            parameter.put("required", true);
        }
        putText(parameter, "description", doc.value());
        out.put(key(parameter), parameter.set("schema", Schemas.of(JSON.constructType(type), doc)));
    }

    private static String key(JsonNode parameter) {
        return parameter.path("in").asText() + " " + parameter.path("name").asText();
    }

    private void addBody(ObjectNode out, Parameter parameter) {
        JavaType type = JSON.constructType(parameter.getParameterizedType());
        Doc doc = Schemas.doc(parameter);
        Consumes consumes = method.getAnnotation(Consumes.class);
        String media = consumes != null ? consumes.value()[0] : MediaType.APPLICATION_JSON;
        ObjectNode content = object();
        if (type.hasRawClass(InputStream.class)) {
            content.putObject(MediaType.APPLICATION_OCTET_STREAM).set("schema", binary());
        } else if (type.hasRawClass(Body.class) && !type.containedType(0).hasRawClass(Void.class)) {
            content.putObject(media).set("schema", Schemas.of(type.containedType(0), doc));
        } else {
            return;
        }
        out.putObject("requestBody").put("required", !doc.optional()).set("content", content);
    }

    private ObjectNode responses(boolean dryRun) {
        Optional<Returns> returns = Optional.ofNullable(method.getAnnotation(Returns.class));
        String schema =
                returns.map(Returns::schema).filter(name -> !name.isEmpty()).orElseGet(this::returnedSchema);
        List<String> media = returns.map(given -> List.of(given.media()))
                .filter(given -> !given.isEmpty())
                .orElse(schema.isEmpty() ? List.of() : List.of(MediaType.APPLICATION_JSON));
        int status = returns.map(Returns::status).filter(given -> given != 0).orElse(media.isEmpty() ? 204 : 200);
        ObjectNode out = object();
        ObjectNode success = out.putObject(Integer.toString(status)).put("description", STATUSES.get(status));
        returns.ifPresent(given -> putText(success, "description", given.description()));
        addHeader(success, "X-Request-Id");
        if (method.getReturnType() == RestResponse.class
                && components.path("schemas").path(schema).path("properties").has("etag")) {
            addHeader(success, "ETag");
            if (status == 201) {
                addHeader(success, "Location");
            }
        }
        returns.ifPresent(given -> Stream.of(given.headers()).forEach(name -> addHeader(success, name)));
        for (String type : media) {
            success.withObjectProperty("content")
                    .putObject(type)
                    .set("schema", schema.isEmpty() ? binary() : reference(schema));
        }
        String planned = returns.map(Returns::dryRun).orElse("DryRun");
        if (dryRun && status != 200) {
            out.putObject("200")
                    .put("description", "Dry run")
                    .putObject("content")
                    .putObject(MediaType.APPLICATION_JSON)
                    .set("schema", reference(planned));
        } else if (dryRun && !planned.equals(schema)) {
            success.putObject("content")
                    .putObject(MediaType.APPLICATION_JSON)
                    .putObject("schema")
                    .putArray("anyOf")
                    .add(reference(schema))
                    .add(reference(planned));
        }
        out.putObject("default").put("$ref", "#/components/responses/Problem");
        return out;
    }

    private String returnedSchema() {
        JavaType declared = JSON.constructType(method.getGenericReturnType());
        JavaType type = declared.hasRawClass(RestResponse.class) ? declared.containedType(0) : declared;
        return type.isRecordType() ? Schemas.name(type) : "";
    }

    private void addHeader(ObjectNode response, String name) {
        JsonNode plain = object().set("schema", object().put("type", "string"));
        response.withObjectProperty("headers")
                .set(name, components.path("headers").optional(name).orElse(plain));
    }

    private static ObjectNode binary() {
        return object().put("type", "string").put("format", "binary");
    }
}
