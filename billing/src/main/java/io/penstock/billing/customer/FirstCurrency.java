package io.penstock.billing.customer;

import io.quarkus.arc.DefaultBean;
import jakarta.inject.Singleton;
import java.util.List;

/** Serves until the catalogue implements {@link Currencies}. */
@Singleton
@DefaultBean
class FirstCurrency implements Currencies {
    @Override
    public List<String> offered() {
        return List.of("USD", "EUR");
    }
}
