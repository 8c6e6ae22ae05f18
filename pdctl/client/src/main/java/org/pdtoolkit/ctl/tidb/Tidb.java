package org.pdtoolkit.ctl.tidb;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Finds the {@link Schema} of a cluster, on first use: the bundle's, that of the given address, or
 * that of the first registered TiDB server that responds.
 *
 * <p>Thread-safe.
 */
public final class Tidb {
    /** The setting with which pdctl contacts no TiDB. */
    public static final String OFF = "off";

    static final String HINT = "pass a TiDB's status address with --tidb HOST:PORT, or --tidb off";

    /** The number of servers, and of PD members, that are asked at the same time. */
    private static final int CANDIDATES_MAX = 8;

    private static final String BY_ID = "name the table by its id, such as t45";

    /** How long pdctl waits for a response from TiDB, unless the user has set a timeout. */
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(4);

    private final Connection connection;
    private final boolean patient;
    private final String setting;
    private volatile Function<Duration, Schema> found;

    /**
     * Creates the finder.
     *
     * @param setting a status address, {@link #OFF}, or empty to look in etcd
     * @param patient whether to use the connection's timeout instead of a few seconds
     */
    public Tidb(Connection connection, String setting, boolean patient) {
        this.patient = patient;
        this.connection = connection;
        this.setting = setting;
    }

    /** Throws a usage error unless the text is a valid setting. */
    public static String checked(String setting) {
        if (!setting.isEmpty()
                && !setting.equals(OFF)
                && !setting.matches("(https?://)?[\\w.:\\[\\]-]+:\\d{1,5}/?")) {
            throw CtlException.usage(
                    "invalid TiDB address '"
                            + setting
                            + "': expected a status port's HOST:PORT, or off",
                    "for example: pdctl --tidb 127.0.0.1:10080 table");
        }
        return setting;
    }

    public boolean isOff() {
        return setting.equals(OFF);
    }

    Connection connection() {
        return connection;
    }

    private Duration timeout() {
        return patient ? connection.timeout() : TIMEOUT_DEFAULT;
    }

    /** Returns the time for a series of requests on which a user is waiting. */
    public Duration timeLimit() {
        return patient ? Catalog.UNLIMITED : TIMEOUT_DEFAULT;
    }

    /** Like {@link #schema(Duration)}, with the usual timeout. */
    public Schema schema() {
        return schema(timeout());
    }

    /**
     * Returns the schema.
     *
     * @param timeout limits the search for a server, and then each request
     * @throws CtlException if no TiDB responds
     */
    Schema schema(Duration timeout) {
        Function<Duration, Schema> known = found;
        if (known == null) {
            known = find(timeout);
            found = known;
        }
        return known.apply(timeout);
    }

    /**
     * Returns the schema, or {@code null} if names are off or no TiDB responds, which a note says.
     *
     * @param quick whether to search for only a second
     */
    public Schema schemaIfAny(boolean quick, Consumer<String> notes) {
        if (isOff()) {
            return null;
        }
        try {
            schema(quick ? NameCache.QUICK_TIMEOUT : timeout());
            return schema();
        } catch (CtlException e) {
            Cancellation.check();
            notes.accept(noteFor(e));
            return null;
        }
    }

    /**
     * Returns whether the settings or PD's regions show that the cluster has tables. TiDB is not
     * asked.
     */
    public boolean isExpected() {
        return (!isOff() && !setting.isEmpty())
                || Cancellation.orElse(
                        () ->
                                regionsFrom(0).stream()
                                        .map(Region::span)
                                        .anyMatch(TableKeys::hasTidbBoundary),
                        false);
    }

    /** Returns the region in which a table id begins, and the next region. */
    public List<Region> regionsFrom(long id) {
        String key = Keys.urlEncode(TableKeys.table(id).start().toArray());
        Route<?> route = RegionApi.SCAN.query("key=" + key + "&limit=2");
        return RegionScan.list(new PdClient(connection).call("get the regions", route).body());
    }

    String noteFor(CtlException failure) {
        return "no table names: "
                + failure.getMessage()
                + (connection.isOffline() ? "" : "; " + HINT);
    }

    /** Makes the next call search again, because the server has failed. */
    void forget() {
        found = null;
    }

    private Function<Duration, Schema> find(Duration timeout) {
        if (isOff()) {
            throw CtlException.usage("table names are turned off", "omit --tidb off, or " + BY_ID);
        }
        if (connection.isOffline()) {
            Schema saved =
                    new SavedSchema(
                            connection.transport().recordedTables().orElseThrow(Tidb::noNames));
            return any -> saved;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        List<String> addresses = setting.isEmpty() ? registered(deadline) : List.of(setting);
        Endpoint server =
                first(
                        addresses,
                        address -> {
                            Endpoint endpoint = connection.component(address);
                            new StatusPort(connection, endpoint, timeout).check();
                            return endpoint;
                        },
                        deadline,
                        "TiDB at " + addresses.get(0));
        return limit -> new StatusPort(connection, server, limit);
    }

    private List<String> registered(long deadline) {
        Connection direct = connection.withTransport(null);
        List<String> addresses =
                new ArrayList<>(
                        first(
                                direct.endpoints(),
                                member ->
                                        TidbServers.statusAddresses(
                                                direct.withEndpoints(List.of(member))),
                                deadline,
                                "PD"));
        if (addresses.isEmpty()) {
            throw CtlException.notFound("no running TiDB server is registered in PD", HINT);
        }
        Collections.shuffle(addresses);
        return addresses;
    }

    /** Returns the first result. Threads also bound a name lookup, which has no timeout. */
    private static <T, R> R first(
            List<T> candidates, Function<T, R> request, long deadline, String who) {
        List<Callable<R>> tasks =
                candidates.stream()
                        .limit(CANDIDATES_MAX)
                        .<Callable<R>>map(one -> () -> request.apply(one))
                        .toList();
        ExecutorService threads =
                Executors.newCachedThreadPool(task -> {
                    Thread thread = new Thread(task, "pdctl-tidb");
                    thread.setDaemon(true);
                    return thread;
                });
        try {
            return threads.invokeAny(tasks, deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } catch (TimeoutException e) {
            Cancellation.check();
            throw new CtlException(
                    ExitCode.CANNOT_CONNECT, who + " did not respond in time", HINT, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted", "", e);
        } finally {
            threads.shutdown();
        }
    }

    private static CtlException noNames() {
        return CtlException.failed("the bundle has no table names", BY_ID);
    }
}
