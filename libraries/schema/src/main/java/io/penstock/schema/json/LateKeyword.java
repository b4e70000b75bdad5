package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.penstock.schema.format.Mismatch;

/**
 * A keyword that is completed after its schema was built. If that fails in a stored schema, it refuses the messages that
 * reach it, so the schema opens and lets nothing pass unchecked.
 */
final class LateKeyword implements KeywordValidator {
    private static final int MAX_CAUSE_CHARS = 300;

    private final SchemaLocation location;
    private String keyword;
    private KeywordValidator compiled;
    private String cause;

    LateKeyword(String keyword, SchemaLocation location) {
        this.keyword = keyword;
        this.location = location;
    }

    void complete(KeywordValidator validator) {
        compiled = validator;
    }

    /** The new name keeps a comparison of schemas from reading the keyword's value. */
    void fail(String reason) {
        keyword = "unusable " + keyword;
        cause = reason.substring(0, Math.min(reason.length(), MAX_CAUSE_CHARS));
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
        if (cause != null) {
            // An error would not do, because "not" and "if" turn one into a pass.
            throw Evaluation.placed(new Mismatch("the schema has an " + keyword + " here: " + cause), at);
        }
        compiled.validate(context, value, root, at);
    }

    @Override
    public String getKeyword() {
        return keyword;
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return location;
    }
}
