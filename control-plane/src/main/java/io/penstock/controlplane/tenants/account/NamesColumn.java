package io.penstock.controlplane.tenants.account;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Converter;
import java.util.List;

/** Stores names that have no comma, separated by commas. */
@Converter
public class NamesColumn implements AttributeConverter<List<String>, String> {
    @Override
    public String convertToDatabaseColumn(List<String> names) {
        return names == null ? "" : String.join(",", names);
    }

    @Override
    public List<String> convertToEntityAttribute(String names) {
        return names == null || names.isEmpty() ? List.of() : List.of(names.split(","));
    }
}
