package org.pdtoolkit.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.Json;

/**
 * Mock servers with the responses of a real TiDB 8.5 and its PD. {@code RealTidbTest} has the
 * schema, and records them.
 */
final class RecordedTidb implements AutoCloseable {
    final PdServer pd = PdServer.abbreviated();
    final PdServer tidb = PdServer.abbreviated();

    /** The rows of {@code tikv_region_status} by table: database, table, regions and MiB. */
    final List<String> regionStatus = new ArrayList<>();

    private final Map<String, String> bodies = new HashMap<>();

    /** Starts the servers with the recorded responses, each passed through a function. */
    RecordedTidb(UnaryOperator<String> edit) throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/tidb/responses.txt"))) {
            String[] fields = edit.apply(line).split(" ", 4);
            bodies.put(fields[1], fields[3]);
            // pdctl ignores the tables and regions that it did not ask for.
            String request = "GET " + fields[1].replaceFirst("\\?(table_ids|key)=.*", "?*");
            switch (fields[0]) {
                case "tidb" -> tidb.on(request, Integer.parseInt(fields[2]), fields[3]);
                case "pd" -> pd.on(request, Integer.parseInt(fields[2]), fields[3]);
                default -> regionStatus.add(fields[3]);
            }
        }
        for (long id = 0; id < 300; id++) {
            answerOtherId(id);
        }
    }

    /** A partition has the response of its table, and an unknown id that of the recorded one. */
    private void answerOtherId(long id) {
        if (!bodies.containsKey("/db-table/" + id)) {
            String visits = bodies.get("/db-table/" + id("visits"));
            boolean partition = partitionIds().contains(id);
            tidb.on(
                    "GET /db-table/" + id,
                    partition ? 200 : 400,
                    partition ? visits : bodies.get("/db-table/99999"));
        }
    }

    /** Returns the id of a table of the database shop. */
    long id(String table) {
        return Long.parseLong(Trees.text(Json.parse(bodies.get("/schema/shop/" + table)), "id"));
    }

    /** Returns the ids of the partitions of shop.visits. */
    List<Long> partitionIds() {
        Object partitions = Trees.field(Json.parse(bodies.get("/schema/shop/visits")), "partition");
        return Trees.list(partitions, "definitions").stream()
                .map(one -> Long.parseLong(Trees.text(one, "id")))
                .toList();
    }

    /** Returns the arguments for a line, with a timeout that no busy machine reaches. */
    String[] args(String line) {
        return ShellWords.split(
                "-u " + pd.url() + " --tidb " + tidb.hostAndPort() + " --timeout 4m " + line);
    }

    @Override
    public void close() {
        pd.close();
        tidb.close();
    }
}
