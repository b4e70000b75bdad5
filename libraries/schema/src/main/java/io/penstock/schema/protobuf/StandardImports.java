package io.penstock.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;

/** The files that a schema may import without a reference. Confluent's serializers do not register them. */
final class StandardImports {
    private StandardImports() {}

    /** Returns null for any other path. */
    static FileDescriptor find(String path) throws DescriptorValidationException {
        return switch (path) {
            case "google/protobuf/any.proto" -> com.google.protobuf.AnyProto.getDescriptor();
            case "google/protobuf/api.proto" -> com.google.protobuf.ApiProto.getDescriptor();
            case "google/protobuf/descriptor.proto" -> com.google.protobuf.DescriptorProtos.getDescriptor();
            case "google/protobuf/duration.proto" -> com.google.protobuf.DurationProto.getDescriptor();
            case "google/protobuf/empty.proto" -> com.google.protobuf.EmptyProto.getDescriptor();
            case "google/protobuf/field_mask.proto" -> com.google.protobuf.FieldMaskProto.getDescriptor();
            case "google/protobuf/source_context.proto" -> com.google.protobuf.SourceContextProto.getDescriptor();
            case "google/protobuf/struct.proto" -> com.google.protobuf.StructProto.getDescriptor();
            case "google/protobuf/timestamp.proto" -> com.google.protobuf.TimestampProto.getDescriptor();
            case "google/protobuf/type.proto" -> com.google.protobuf.TypeProto.getDescriptor();
            case "google/protobuf/wrappers.proto" -> com.google.protobuf.WrappersProto.getDescriptor();
            case "google/type/calendar_period.proto" -> com.google.type.CalendarPeriodProto.getDescriptor();
            case "google/type/color.proto" -> com.google.type.ColorProto.getDescriptor();
            case "google/type/date.proto" -> com.google.type.DateProto.getDescriptor();
            case "google/type/datetime.proto" -> com.google.type.DateTimeProto.getDescriptor();
            case "google/type/dayofweek.proto" -> com.google.type.DayOfWeekProto.getDescriptor();
            case "google/type/decimal.proto" -> com.google.type.DecimalProto.getDescriptor();
            case "google/type/expr.proto" -> com.google.type.ExprProto.getDescriptor();
            case "google/type/fraction.proto" -> com.google.type.FractionProto.getDescriptor();
            case "google/type/interval.proto" -> com.google.type.IntervalProto.getDescriptor();
            case "google/type/latlng.proto" -> com.google.type.LatLngProto.getDescriptor();
            case "google/type/localized_text.proto" -> com.google.type.LocalizedTextProto.getDescriptor();
            case "google/type/money.proto" -> com.google.type.MoneyProto.getDescriptor();
            case "google/type/month.proto" -> com.google.type.MonthProto.getDescriptor();
            case "google/type/phone_number.proto" -> com.google.type.PhoneNumberProto.getDescriptor();
            case "google/type/postal_address.proto" -> com.google.type.PostalAddressProto.getDescriptor();
            case "google/type/quaternion.proto" -> com.google.type.QuaternionProto.getDescriptor();
            case "google/type/timeofday.proto" -> com.google.type.TimeOfDayProto.getDescriptor();
            case "confluent/type/decimal.proto", "confluent/types/decimal.proto" -> decimal(path);
            case ProtoLinker.VARIANT_FILE -> variant(path);
            // This file declares custom options, which normalising drops.
            case "confluent/meta.proto" -> link(FileDescriptorProto.newBuilder().setName(path));
            default -> null;
        };
    }

    private static FileDescriptor decimal(String path) throws DescriptorValidationException {
        var file = FileDescriptorProto.newBuilder()
                .setName(path)
                .setPackage("confluent.type")
                .setSyntax("proto3");
        var decimal = file.addMessageTypeBuilder().setName("Decimal");
        decimal.addFieldBuilder().setName("value").setNumber(1).setType(FieldDescriptorProto.Type.TYPE_BYTES);
        decimal.addFieldBuilder().setName("precision").setNumber(2).setType(FieldDescriptorProto.Type.TYPE_UINT32);
        decimal.addFieldBuilder().setName("scale").setNumber(3).setType(FieldDescriptorProto.Type.TYPE_INT32);
        return link(file);
    }

    private static FileDescriptor variant(String path) throws DescriptorValidationException {
        var file = FileDescriptorProto.newBuilder()
                .setName(path)
                .setPackage("confluent.type")
                .setSyntax("proto3");
        var variant = file.addMessageTypeBuilder().setName("Variant");
        variant.addFieldBuilder().setName("metadata").setNumber(1).setType(FieldDescriptorProto.Type.TYPE_BYTES);
        variant.addFieldBuilder().setName("value").setNumber(2).setType(FieldDescriptorProto.Type.TYPE_BYTES);
        return link(file);
    }

    private static FileDescriptor link(FileDescriptorProto.Builder file) throws DescriptorValidationException {
        return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
    }
}
