package io.penstock.billing.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class PageTest {
    @Test
    void aPageHasFiftyRowsUnlessOneToFiveHundredAreAskedFor() {
        assertThat(List.of(Page.limit(null), Page.limit(1), Page.limit(500))).containsExactly(50, 1, 500);
        assertThatThrownBy(() -> Page.limit(0)).hasMessage("limit: 1 to 500");
        assertThatThrownBy(() -> Page.limit(501)).hasMessage("limit: 1 to 500");
    }

    @Test
    void aFullLastPageHasNoCursor() {
        assertThat(Page.of(List.of(1, 2), 2, String::valueOf)).isEqualTo(new Page<>(List.of(1, 2), null));
        assertThat(Page.of(List.of(1, 2, 3), 2, String::valueOf)).isEqualTo(new Page<>(List.of(1, 2), "2"));
    }
}
