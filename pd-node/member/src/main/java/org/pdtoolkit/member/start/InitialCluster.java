package org.pdtoolkit.member.start;

import java.util.List;
import java.util.Map;

/**
 * The initial members of a new cluster.
 *
 * @param members peer URLs by member name
 * @param token hashed into all ids, to distinguish clusters with the same URLs
 */
public record InitialCluster(Map<String, List<String>> members, String token)
        implements ColdStart.Origin {}
