package io.penstock.billing.web;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.penstock.billing.web.Problem.FieldError;
import jakarta.inject.Singleton;
import jakarta.validation.Validator;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads request bodies strictly and checks their Bean Validation constraints. */
@Singleton
public class Bodies {
    private static final byte[] EMPTY_OBJECT = {'{', '}'};
    private static final Pattern ELEMENT = Pattern.compile("\\.<[^>]*>");

    private final ObjectMapper json;
    private final Validator validator;

    Bodies(ObjectMapper json, Validator validator) {
        this.json = json;
        this.validator = validator;
    }

    /** A missing body counts as an empty object. */
    public <T> T read(byte[] body, Class<T> type) {
        T value = parse(body == null || body.length == 0 ? EMPTY_OBJECT : body, type);
        if (value == null) {
            throw Problem.of(400, "invalid_request", "The body must be a JSON object.");
        }
        List<FieldError> errors = validator.validate(value).stream()
                .map(violation ->
                        new FieldError(jsonName(violation.getPropertyPath().toString()), violation.getMessage()))
                .sorted(Comparator.comparing(FieldError::field))
                .toList();
        if (!errors.isEmpty()) {
            throw Problem.fields(422, "validation_failed", errors);
        }
        return value;
    }

    private <T> T parse(byte[] body, Class<T> type) {
        try {
            return json.readValue(body, type);
        } catch (UnrecognizedPropertyException unknown) {
            throw refused("unknown_field", unknown, "there is no such field; see /v1/openapi.json");
        } catch (JsonMappingException wrong) {
            if (wrong.getCause() instanceof Problem problem) {
                throw problem;
            }
            boolean integer = wrong instanceof MismatchedInputException input
                    && (input.getTargetType() == Long.class || input.getTargetType() == long.class);
            throw refused("invalid_request", wrong, integer ? "a whole number is needed" : "the value is not allowed");
        } catch (IOException syntax) {
            throw Problem.of(400, "invalid_request", "The body is not valid JSON.");
        }
    }

    private static Problem refused(String code, JsonMappingException at, String message) {
        String field = at.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : step.getFieldName())
                .collect(Collectors.joining("."))
                .replace(".[", "[");
        return Problem.fields(400, code, List.of(new FieldError(field.isEmpty() ? "body" : field, message)));
    }

    private static String jsonName(String propertyPath) {
        return PropertyNamingStrategies.SnakeCaseStrategy.INSTANCE.translate(
                ELEMENT.matcher(propertyPath).replaceAll(""));
    }
}
