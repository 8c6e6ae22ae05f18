package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.schedule.forecast.AffectedRegions;
import org.pdtoolkit.schedule.forecast.Outcome;

/** The preview of a write, which pd-node validates without applying it. */
public final class DryRunApi {
    public static final Route<Report> DRY_RUN =
            Route.of("GET", V1 + "dry-run").returning(Report.class).taking(Write.class);

    private DryRunApi() {}

    /**
     * The request to validate.
     *
     * @param earlier the requests that run first, and whose changes are not listed. The list is
     *     JSON in a string, because an older server ignores only unknown strings
     * @param with like {@code earlier}, for the requests that run next and whose changes are listed
     */
    public record Write(
            String method,
            String path,
            @Omitted String body,
            @Omitted String earlier,
            @Omitted String with) {}

    /** The whole response for a request that the server cannot validate. */
    public record Unchecked(boolean checked) {}

    /**
     * The predicted result. Every field is present if the request was checked.
     *
     * @param status the HTTP status with which the server would respond
     * @param unchecked what the forecast could not take into account
     * @param forecast null if the change does not affect placement
     */
    public record Report(
            boolean checked,
            @Omitted int status,
            @Nullable String response,
            @Nullable List<Change> changes,
            @Nullable List<Regions> regions,
            @Nullable List<String> warnings,
            @Nullable List<String> unchecked,
            @Added Plan forecast) {
        public Report {
            if (checked) {
                require(status != 0, "status");
                require(response != null, "response");
                require(changes != null, "changes");
                require(regions != null, "regions");
                require(warnings != null, "warnings");
                require(unchecked != null, "unchecked");
            }
        }

        private static void require(boolean present, String field) {
            if (!present) {
                throw InvalidJsonException.missing(field);
            }
        }

        /** Returns the report of a request that was checked. */
        public static Report of(
                int status, String response, List<Change> changes, Outcome outcome) {
            return new Report(
                    true,
                    status,
                    response,
                    changes,
                    outcome.regions().stream().map(Regions::of).toList(),
                    outcome.warnings(),
                    outcome.unchecked(),
                    outcome.plan() == null ? null : Plan.of(outcome.plan()));
        }
    }

    /**
     * A report, and what it shows about the server.
     *
     * @param complete false if the server makes no forecasts, and has validated only the last
     *     request
     */
    public record Validation(Report report, boolean complete) {
        /**
         * Reads a response. Only an older server leaves the forecast out instead of writing null.
         */
        public static Validation read(String body) {
            return new Validation(
                    DRY_RUN.read(body),
                    ApiJson.read(Object.class, body) instanceof Map<?, ?> fields
                            && fields.containsKey("forecast"));
        }
    }

    /** A value that would change. It is null before its creation and after its deletion. */
    public record Change(String name, Object before, Object after) {}

    /** The JSON of {@link AffectedRegions}. */
    public record Regions(
            String action,
            long count,
            @Added long peers,
            @Doc("the size of these peers") long sizeMib,
            @Unsigned List<Long> examples) {
        static Regions of(AffectedRegions regions) {
            return new Regions(
                    text(regions.action()),
                    regions.count(),
                    regions.peers(),
                    regions.sizeMib(),
                    regions.examples());
        }
    }

    /** The JSON of {@link Outcome.Plan}. */
    public record Plan(
            @Doc(oneOf = "finishes, blocked, unknown") String verdict,
            @Doc("the reasons for the verdict blocked") List<Obstacle> obstacles,
            @Doc("the peers to copy") long peers,
            long sizeMib,
            long seconds,
            @Added boolean lowerBound,
            String limitedBy,
            List<StoreUsage> stores) {
        static Plan of(Outcome.Plan plan) {
            return new Plan(
                    text(plan.verdict()),
                    plan.obstacles().stream().map(Obstacle::of).toList(),
                    plan.peers(),
                    plan.sizeMib(),
                    plan.seconds(),
                    plan.lowerBound(),
                    plan.limitedBy(),
                    plan.stores().stream().map(StoreUsage::of).toList());
        }
    }

    /** The JSON of {@link Outcome.Obstacle}. */
    public record Obstacle(
            String cause, String message, long regions, @Unsigned List<Long> examples) {
        static Obstacle of(Outcome.Obstacle one) {
            return new Obstacle(text(one.cause()), one.message(), one.regions(), one.examples());
        }
    }

    /** The JSON of {@link Outcome.StoreUsage}. */
    public record StoreUsage(
            @Unsigned long id,
            long capacityBytes,
            long usedBytes,
            long usedBytesAfter,
            long peers,
            long peersAfter) {
        static StoreUsage of(Outcome.StoreUsage one) {
            return new StoreUsage(
                    one.id(),
                    one.capacityBytes(),
                    one.usedBytes(),
                    one.usedBytesAfter(),
                    one.peers(),
                    one.peersAfter());
        }
    }

    private static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
