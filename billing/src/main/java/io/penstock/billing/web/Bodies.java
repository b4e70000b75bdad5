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
    private static final Pattern ELEMENT = Pattern.compile("\\.<[^>]*>");

    private final ObjectMapper json;
    private final Validator validator;

    Bodies(ObjectMapper json, Validator validator) {
        this.json = json;
        this.validator = validator;
    }

    /** A missing body counts as an empty object. */
    public <T> T read(byte[] body, Class<T> type) {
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
