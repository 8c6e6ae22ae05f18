package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Format;

/**
 * The effective settings of a command, merged from flags, environment, context and configuration
 * file.
 *
 * @param format the output format; {@code null} if none was chosen
 * @param jq the jq filter applied to each result, or {@code null}
 * @param switches the flags of {@link GlobalOptions#SWITCHES} that are on
 */
public record Settings(
        Connection connection,
        Format format,
        String jq,
        boolean debug,
        Context context,
        Set<String> switches) {
    static final List<Endpoint> DEFAULT_ENDPOINTS = Endpoint.parseList("127.0.0.1:2379");
    // The default request timeout. A PD follower waits up to 3 s for a leader before it returns an
    // error, and this timeout leaves room for two such waits.
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** The built-in defaults. */
    public static final Settings BUILT_IN =
            of(new Connection(DEFAULT_ENDPOINTS, "", "", "", DEFAULT_TIMEOUT));

    /** Returns default settings with the given connection. */
    public static Settings of(Connection connection) {
        return new Settings(connection, null, null, false, Context.NONE, Set.of());
    }

    /** Returns a copy with other switches. */
    public Settings with(Set<String> others) {
        return new Settings(connection, format, jq, debug, context, others);
    }

    /** Returns a copy for another cluster or member. */
    public Settings at(Connection otherConnection, Context otherContext) {
        return new Settings(otherConnection, format, jq, debug, otherContext, switches);
    }

    /** Returns a copy with another output format. */
    public Settings as(Format other) {
        return new Settings(connection, other, jq, debug, context, switches);
    }

    /** Returns a copy with another context, but the same connection. */
    Settings in(Context other) {
        return new Settings(connection, format, jq, debug, other, switches);
    }

    public List<Endpoint> endpoints() {
        return connection.endpoints();
    }
}
