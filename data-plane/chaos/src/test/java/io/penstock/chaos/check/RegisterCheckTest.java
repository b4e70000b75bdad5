package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.RegisterCheck.Kind;
import io.penstock.chaos.check.RegisterCheck.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A key got revision 1 between the times 0 and 10, and revision 4 between 20 and 30. The bucket keeps two. */
class RegisterCheckTest {
    private final List<Operation> operations = new ArrayList<>();
    private final List<Entry> stored = new ArrayList<>();

    RegisterCheckTest() {
        operate(Kind.WRITTEN, "a", 0, 1, 0, 10);
        operate(Kind.WRITTEN, "b", 1, 4, 20, 30);
        stored.add(new Entry(1, "k", "", "a"));
        stored.add(new Entry(4, "k", "", "b"));
    }

    private void operate(Kind kind, String value, long expected, long revision, long begin, long end) {
        operations.add(new Operation(kind, "k", value, expected, revision, begin, end));
    }

    private void store(long revision, String value) {
        stored.removeFirst();
        stored.add(new Entry(revision, "k", "", value));
    }

    private List<String> check() {
        Violations violations = new Violations();
        RegisterCheck.check("APP", operations, Map.of("n1", stored), 2, violations);
        return violations.list();
    }

    @Test
    void findsNothingInALinearizableHistory() {
        operate(Kind.READ, "a", 0, 1, 29, 40);
        operate(Kind.STALE_READ, "", 0, 0, 50, 60);
        operate(Kind.REFUSED, "c", 1, 4, 21, 35);
        operate(Kind.UNKNOWN, "never", 4, 0, 40, 41);
        operate(Kind.UNKNOWN, "late", 4, 0, 40, 41);
        operate(Kind.READ, "b", 0, 4, 70, 80);
        store(7, "late");

        assertThat(check()).isEmpty();
    }

    @Test
    void findsTwoWinnersThoughOneHadNoAnswer() {
        operate(Kind.UNKNOWN, "c", 1, 0, 20, 30);
        store(5, "c");

        assertThat(check()).containsExactly("I11: k: c at revision 5 expected 1 and replaced 4");
    }

    @Test
    void findsAReadThatMissesAWriteBeforeIt() {
        operate(Kind.READ, "a", 0, 1, 31, 40);

        assertThat(check()).singleElement().asString().endsWith("began after revision 4 was seen");
    }

    @Test
    void findsAReadThatGoesBackBehindAnother() {
        operate(Kind.READ, "b", 0, 4, 21, 22);
        operate(Kind.LEADER_READ, "a", 0, 1, 23, 24);

        assertThat(check()).singleElement().asString().endsWith("began after revision 4 was seen");
    }

    @Test
    void findsARefusalByAnOldRevision() {
        operate(Kind.REFUSED, "c", 4, 1, 31, 40);

        assertThat(check()).singleElement().asString().endsWith("began after revision 4 was seen");
    }

    @Test
    void findsRefusalsWithoutAReason() {
        operate(Kind.REFUSED, "c", 4, 4, 31, 40);
        operate(Kind.REFUSED, "d", 4, 9, 31, 40);

        assertThat(check()).hasSize(2).allMatch(line -> line.endsWith("had no reason"));
    }

    @Test
    void findsARefusedWriteThatTookEffect() {
        operate(Kind.REFUSED, "c", 1, 4, 31, 40);
        store(5, "c");

        assertThat(check()).containsExactly("I11: k: c at revision 5 was refused");
    }

    @Test
    void findsAValueThatIsReadBeforeItIsWritten() {
        operate(Kind.STALE_READ, "b", 0, 4, 11, 12);

        assertThat(check()).containsExactly("I11: k: b made revision 4, and began after 4 was seen");
    }

    @Test
    void findsARevisionWithTwoValues() {
        operate(Kind.WRITTEN, "c", 1, 4, 20, 30);

        assertThat(check()).containsExactly("I2: k: revision 4 is b and c");
    }

    @Test
    void findsAWriteThatIsStoredTwice() {
        store(5, "b");

        assertThat(check()).singleElement().asString().startsWith("I4");
    }

    @Test
    void findsAValueOfAnotherAccount() {
        store(5, TenantCheck.canary("OTHER", "x"));

        assertThat(check()).map(line -> line.split(":", 2)[0]).containsExactly("I12", "I6");
    }

    @Test
    void findsLostRevisionsOldAndNew() {
        stored.clear();

        assertThat(check()).containsExactly("I1: k: revision 4 is missing on n1", "I1: k: revision 1 is missing on n1");
    }

    @Test
    void findsMoreHistoryThanIsKept() {
        operate(Kind.WRITTEN, "c", 4, 5, 40, 50);
        stored.add(new Entry(5, "k", "", "c"));

        assertThat(check()).containsExactly("I9: k: n1 holds 3 revisions, the limit is 2");
    }
}
