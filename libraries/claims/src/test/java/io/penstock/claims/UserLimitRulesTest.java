package io.penstock.claims;

import static io.penstock.claims.AccountRulesTest.assertFinding;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserLimitRulesTest {
    private static ValidationResults validate(
            Permissions permissions, List<String> sources, List<UserLimits.TimeRange> times, String zone) {
        ValidationResults results = new ValidationResults();
        new UserLimits(permissions, sources, times, zone, -1, -1, -1, false, false, List.of()).validate(results);
        return results;
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1/32, ''",
        "0.0.0.0/0, ''",
        "2001:db8::/128, ''",
        "192.0.2.1/33, error invalid cidr",
        "2001:db8::/129, error invalid cidr",
        "192.0.2.1, error invalid cidr",
        "192.0.2/24, error invalid cidr",
        "192.0.2.256/24, error invalid cidr",
        "192.0.2.1/-1, error invalid cidr",
        "localhost/8, error invalid cidr",
        "192.0.02.1/24, unportable cidr",
        "192.0.2.01/24, unportable cidr"
    })
    void aSourceIsACidrBlock(String source, String finding) {
        assertFinding(validate(Permissions.NONE, List.of(source), List.of(), ""), finding);
    }

    @ParameterizedTest
    @CsvSource({
        "22:00:00, 06:00:00, Europe/Berlin, ''",
        "'', 06:00:00, '', error time ranges start and end must be set",
        "22:00:00, 25:00:00, '', error end in time range is invalid",
        "22:00, 06:00:00, '', unportable start in time range has no seconds",
        "22:00:00, 06:00:00, Mars/Olympus, error could not parse iana time zone",
        "22:00:00, 06:00:00, +02:00, unportable time zone"
    })
    void aWindowHasTwoTimesOfDayInANamedZone(String start, String end, String zone, String finding) {
        assertFinding(
                validate(Permissions.NONE, List.of(), List.of(new UserLimits.TimeRange(start, end)), zone), finding);
    }

    @ParameterizedTest
    @CsvSource({
        "a, b q, ''",
        "a q, b, error permission 'a q'",
        "a, b q r, error permission 'b q r'",
        "'', b, error permission ''"
    })
    void onlyASubscribeEntryMayNameAQueue(String publish, String subscribe, String finding) {
        Permissions allowing = new Permissions(
                new Permissions.Rules(List.of(publish), List.of()),
                new Permissions.Rules(List.of(subscribe), List.of()),
                null);
        Permissions denying = new Permissions(
                new Permissions.Rules(List.of(), List.of(publish)),
                new Permissions.Rules(List.of(), List.of(subscribe)),
                null);
        assertFinding(validate(allowing, List.of(), List.of(), ""), finding);
        assertFinding(validate(denying, List.of(), List.of(), ""), finding);
    }
}
