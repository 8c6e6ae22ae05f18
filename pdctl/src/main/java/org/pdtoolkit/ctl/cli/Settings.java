package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Format;

/**
 * What holds for a command: flags, environment, context and configuration file together.
 *
 * @param format {@code null} when nobody chose one
 * @param jq what to make of each result; {@code null} for nothing
 */
public record Settings(
        Connection connection, Format format, String jq, boolean debug, Context context) {
    static final List<Endpoint> DEFAULT_ENDPOINTS = Endpoint.parseList("http://127.0.0.1:2379");
    // A follower waits 3 s for a leader before it says there is none; leave room for two of those.
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** What holds when nobody says anything. */
    public static final Settings BUILT_IN =
            of(new Connection(DEFAULT_ENDPOINTS, "", "", "", DEFAULT_TIMEOUT));

    /** A connection, and nothing else chosen. */
    public static Settings of(Connection connection) {
        return new Settings(connection, null, null, false, Context.NONE);
    }

    public List<Endpoint> endpoints() {
        return connection.endpoints();
    }

    Duration timeout() {
        return connection.timeout();
    }
}
