package io.penstock.controlplane.delivery.connector;

import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.streams.stream.LiveStreams;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;

/** Gives a connector to the workers of the region where its stream's name is served. Runs in its caller's transaction. */
@ApplicationScoped
class ConnectorMoves {
    private final Sql sql;
    private final Regions regions;

    private record Place(String stream, String firstStream, String region) {}

    private record Placed(String id, String named, Place place) {}

    ConnectorMoves(Sql sql, Regions regions) {
        this.sql = sql;
        this.regions = regions;
    }

    void follow(@Observes LiveStreams.Seen seen) {
        for (Placed connector : sql.list(
                "select id, definition, stream, first_stream, region from connector where org_id = ? and account_id = ? order by id",
                ConnectorMoves::read,
                seen.scope().orgId(),
                seen.account())) {
            seen.streams()
                    .serving(connector.named())
                    .map(live -> new Place(
                            live.name(),
                            live.firstName(),
                            regions.home(live.region().orElse(connector.place().region()))
                                    .name()))
                    .filter(place -> !place.equals(connector.place()))
                    .ifPresent(place -> sql.update(
                            "update connector set stream = ?, first_stream = ?, region = ?, worker = null where id = ?",
                            place.stream(),
                            place.firstStream(),
                            place.region(),
                            connector.id()));
        }
    }

    private static Placed read(ResultSet row) throws SQLException {
        String named = ConnectorRow.definition(row).stream();
        return new Placed(
                row.getString("id"),
                named,
                new Place(
                        row.getString("stream"),
                        Objects.requireNonNullElse(row.getString("first_stream"), named),
                        row.getString("region")));
    }
}
