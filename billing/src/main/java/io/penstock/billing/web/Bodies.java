package io.penstock.billing.web;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import io.penstock.support.web.ApiJson;
import jakarta.validation.Validator;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Binds request bodies strictly to records and checks their Bean Validation constraints. */
@Provider
@Consumes({MediaType.APPLICATION_JSON, MediaType.WILDCARD})
public class Bodies implements MessageBodyReader<Record> {
    private static final Pattern ELEMENT = Pattern.compile("\\.<[^>]*>");

    private final ObjectMapper json;
    private final Validator validator;

    Bodies(ObjectMapper json, Validator validator) {
        this.json = json;
        this.validator = validator;
    }

    @Override
    public boolean isReadable(Class<?> type, Type generic, Annotation[] annotations, MediaType media) {
        return type.isRecord();
    }

    @Override
    public Record readFrom(
            Class<Record> type,
            Type generic,
            Annotation[] annotations,
            MediaType media,
            MultivaluedMap<String, String> headers,
            InputStream in)
            throws IOException {
        return read(in.readAllBytes(), type);
    }

    /** A missing body counts as an empty object. */
    private <T> T read(byte[] body, Class<T> type) {
        T value = parse(ApiJson.orEmpty(body), type);
        if (value == null) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body must be a JSON object.");
        }
        List<InvalidParameter> errors = validator.validate(value).stream()
                .map(violation -> new InvalidParameter(
                        jsonName(violation.getPropertyPath().toString()), "value", violation.getMessage(), "body"))
                .sorted(Comparator.comparing(InvalidParameter::field))
                .toList();
        if (!errors.isEmpty()) {
            String detail = errors.stream()
                    .map(error -> error.field() + ": " + error.reason())
                    .collect(Collectors.joining("; "));
            throw ProblemException.invalid(detail).withInvalid(errors);
        }
        return value;
    }

    private <T> T parse(byte[] body, Class<T> type) {
        try {
            return json.readValue(body, type);
        } catch (UnrecognizedPropertyException unknown) {
            throw ApiJson.unknownField(ApiJson.field(unknown));
        } catch (JsonMappingException wrong) {
            if (wrong.getCause() instanceof ProblemException problem) {
                throw problem;
            }
            boolean integer = wrong instanceof MismatchedInputException input
                    && (input.getTargetType() == Long.class || input.getTargetType() == long.class);
            throw ProblemException.invalidField(
                    ErrorCode.INVALID_REQUEST,
                    ApiJson.field(wrong),
                    "type",
                    integer ? "a whole number is needed" : "the value is not allowed");
        } catch (IOException syntax) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "The body is not valid JSON.");
        }
    }

    private static String jsonName(String propertyPath) {
        return PropertyNamingStrategies.SnakeCaseStrategy.INSTANCE.translate(
                ELEMENT.matcher(propertyPath).replaceAll(""));
    }
}
