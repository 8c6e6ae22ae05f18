package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.Routes;
import org.pdtoolkit.api.StoreApi;

/** Compares {@code endpoints.txt} with the route constants. */
class RouteConstantsTest {
    @Test
    void everyImplementedRowHasAConstant() {
        assertEquals(
                List.of(),
                ApiRoute.all().stream()
                        .filter(row ->
                                row.implemented()
                                        && Routes.find(row.method(), row.path()).isEmpty())
                        .map(row -> row.method() + " " + row.path())
                        .toList());
    }

    @Test
    void everyConstantOfPdHasARow() {
        List<Route<?>> withoutRow = new ArrayList<>(Routes.all());
        ApiRoute.all()
                .forEach(
                        row -> Routes.find(row.method(), row.path()).ifPresent(withoutRow::remove));

        // pdctl also calls routes that only pd-server serves, and whose rows have placeholders.
        ApiRoute.all().stream()
                .filter(row -> !row.implemented())
                .map(row -> Route.of(row.method(), row.path()))
                .forEach(row -> withoutRow.removeIf(route -> row.matches(route.path())));

        assertEquals(List.of(StoreApi.TIFLASH_STATUS), withoutRow);
    }

    @Test
    void anExactPathPrecedesAPlaceholder() {
        String check = Route.V1 + "regions/check/";

        assertSame(RegionApi.SIZE_HISTOGRAM, Routes.find("GET", check + "hist-size").orElseThrow());
        assertSame(RegionApi.CHECK, Routes.find("GET", check + "miss-peer").orElseThrow());
    }
}
