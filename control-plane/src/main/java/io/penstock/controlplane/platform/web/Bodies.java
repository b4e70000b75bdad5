package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import io.penstock.support.web.ApiJson;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.Validator;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Reads request bodies strictly: an unknown field is 400, a value that is not allowed 422. Thread-safe. */
@Singleton
public class Bodies {
    private static final ClassValue<List<String>> KEY_FIELDS = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredFields())
                    .map(field -> snake(field.getName()))
                    .filter(KeyFields::isKeyField)
                    .toList();
        }
    };

    private final ObjectMapper json;
    private final Validator validator;

    @Inject
    public Bodies(ObjectMapper json, Validator validator) {
        this.json = json.copy().registerModule(new SimpleModule().addDeserializer(Instant.class, new RequestTimes()));
        this.validator = validator;
    }

    public <T> Body<T> of(byte[] bytes, Class<T> type) {
        return new Body<>(this, bytes, type);
    }

    public <T> T read(byte[] body, Class<T> type) {
        byte[] text = ApiJson.orEmpty(body);
        T value;
        try {
            value = json.readValue(text, type);
        } catch (UnrecognizedPropertyException unknown) {
            throw ApiJson.unknownField(ApiJson.field(unknown));
        } catch (JsonMappingException mapping) {
            if (mapping.getCause() instanceof StreamConstraintsException bound) {
                throw syntax(bound);
            }
            if (mapping.getCause() instanceof JsonParseException malformed) {
                throw syntax(malformed);
            }
            throw ProblemException.invalidField(
                    ErrorCode.INVALID_REQUEST, ApiJson.field(mapping), "type", reason(mapping));
        } catch (IOException syntax) {
            throw syntax(syntax);
        }
        if (value == null) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body must be a JSON object.");
        }
        checkKeys(text, type);
        validate(value);
        return value;
    }

    private void checkKeys(byte[] body, Class<?> type) {
        for (String field : KEY_FIELDS.get(type)) {
            String text = object(body).path(field).asText();
            KeyFields.refuseSeed(field, text);
            KeyFields.refusePostQuantum(field, text);
        }
    }

    /** For a deserializer whose refusal has a reason that the caller should read. */
    public static JsonMappingException wrongType(JsonParser parser, String reason) {
        return new ExplainedType(parser, reason);
    }

    private static final class ExplainedType extends JsonMappingException {
        private static final long serialVersionUID = 1;

        ExplainedType(JsonParser parser, String reason) {
            super(parser, reason);
        }
    }

    private static String reason(JsonMappingException mapping) {
        if (mapping instanceof ExplainedType) {
            return mapping.getOriginalMessage();
        }
        return mapping.getCause() instanceof InputCoercionException range
                ? "the number does not fit " + (range.getTargetType() == int.class ? 32 : 64) + " bits"
                : "the value has the wrong type";
    }

    /** An object of any fields: the caller checks them. */
    public ObjectNode object(byte[] body) {
        try {
            JsonNode node = body == null || body.length == 0 ? json.createObjectNode() : json.readTree(body);
            if (node instanceof ObjectNode object) {
                return object;
            }
        } catch (IOException syntax) {
            throw syntax(syntax);
        }
        throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body must be a JSON object.");
    }

    /** For actions without parameters: no body, or an empty object. */
    void nothing(byte[] body) {
        ObjectNode object = object(body);
        if (!object.isEmpty()) {
            throw ApiJson.unknownField(object.fieldNames().next());
        }
    }

    private <T> void validate(T value) {
        Set<ConstraintViolation<T>> violations = validator.validate(value);
        if (!violations.isEmpty()) {
            List<InvalidParameter> fields = violations.stream()
                    .map(v -> new InvalidParameter(
                            snake(v.getPropertyPath().toString()),
                            v.getConstraintDescriptor()
                                    .getAnnotation()
                                    .annotationType()
                                    .getSimpleName()
                                    .toLowerCase(java.util.Locale.ROOT),
                            v.getMessage(),
                            "body"))
                    .sorted(java.util.Comparator.comparing(InvalidParameter::field))
                    .toList();
            throw ProblemException.invalid(ErrorCode.VALIDATION_FAILED, fields);
        }
    }

    private static ProblemException syntax(IOException cause) {
        if (cause instanceof StreamConstraintsException) {
            return ProblemException.of(
                    ErrorCode.INVALID_REQUEST,
                    "A body nests at most %d levels deep, a number has at most %d digits and a field's name %d characters."
                            .formatted(
                                    JsonSettings.MAX_DEPTH, JsonSettings.MAX_DIGITS, JsonSettings.MAX_NAME_CHARACTERS));
        }
        String where = cause instanceof JsonProcessingException at && at.getLocation() != null
                ? " near line " + at.getLocation().getLineNr() + ", column "
                        + at.getLocation().getColumnNr()
                : "";
        return ProblemException.of(ErrorCode.INVALID_REQUEST, "The body is not valid JSON" + where + ".");
    }

    static String snake(String camel) {
        return camel.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(java.util.Locale.ROOT);
    }
}
