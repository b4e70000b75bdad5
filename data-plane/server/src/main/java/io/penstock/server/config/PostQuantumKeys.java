package io.penstock.server.config;

import io.penstock.claims.PostQuantum;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.Problems;

/** Refuses post-quantum keys and JWTs wherever a file has them. Their readers would call them malformed. */
final class PostQuantumKeys {
    private PostQuantumKeys() {}

    static void refuse(ConfigValue value, Problems problems) {
        switch (value) {
            case ConfigValue.Text text -> {
                if (PostQuantum.isKey(text.value().strip()) || PostQuantum.isJwt(text.value())) {
                    problems.error(value.position(), PostQuantum.REFUSAL);
                }
            }
            case ConfigValue.Items items -> items.values().forEach(item -> refuse(item, problems));
            case ConfigValue.Block block ->
                block.entries().forEach((key, entry) -> {
                    if (PostQuantum.isKey(key)) {
                        problems.error(entry.position(), PostQuantum.REFUSAL);
                    } else {
                        refuse(entry, problems);
                    }
                });
            case ConfigValue.Whole _, ConfigValue.Decimal _, ConfigValue.Flag _, ConfigValue.Moment _ -> {}
        }
    }
}
