package io.penstock.accountservice.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingEnvironment;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class DatabaseStoreTest {
    @Inject
    DataSource database;

    @Test
    void eachCallTouchesOnlyTheEntriesThatItNames() {
        SealedStore store = new DatabaseStore(database);
        try {
            for (String owner : List.of("b", "a")) {
                assertThat(store.create(owner, "key", new byte[] {1})).isTrue();
                assertThat(store.create(owner, "dek", new byte[] {2})).isTrue();
            }
            assertThat(store.create("a", "key", new byte[] {9})).isFalse();
            store.replace("b", "key", new byte[] {3});

            assertThat(store.read("a", "key").orElseThrow()).containsExactly(1);
            assertThat(store.read("b", "key").orElseThrow()).containsExactly(3);
            assertThat(store.read("b", "dek").orElseThrow()).containsExactly(2);
            assertThat(store.owners("", 1)).containsExactly("a");
            assertThat(store.owners("a", 5)).containsExactly("b");

            store.delete("a", "key");
            assertThat(store.names("a")).containsExactly("dek");
            store.deleteOwner("a");
            assertThat(store.read("a", "dek")).isEmpty();
            assertThat(store.names("b")).containsExactly("dek", "key");
        } finally {
            List.of("a", "b").forEach(store::deleteOwner);
        }
    }
}
