package org.pdtoolkit.net.port;

/**
 * The name, version and start time of this node.
 *
 * @param name the member name
 * @param version the server's semantic version, without a leading {@code v}
 * @param gitHash commit of the build, or empty if unknown
 * @param buildTime formatted build time, or empty if unknown
 * @param startTimestampSeconds process start time in Unix seconds
 */
public record NodeInfo(
        String name,
        String version,
        String gitHash,
        String buildTime,
        long startTimestampSeconds) {}
