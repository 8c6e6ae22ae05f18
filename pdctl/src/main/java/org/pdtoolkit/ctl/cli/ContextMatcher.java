package org.pdtoolkit.ctl.cli;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * Finds the protected context of the cluster that a command reaches, however the command spells its
 * address. The cluster id decides. A shared address counts too, for contexts without an id.
 *
 * <p>Only the command's own addresses are contacted, and a match never lends a context's password.
 */
public record ContextMatcher(ConfigFile config) {

    /**
     * Returns whether the cluster has a context with {@code confirm = "always"}. Assumes so if such
     * a context exists and the cluster id cannot be read.
     */
    boolean confirmsAlways(Invocation call) {
        List<String> names =
                config.contexts().stream().filter(n -> config.context(n).confirmAlways()).toList();
        if (names.isEmpty()) {
            return false;
        }
        List<Endpoint> endpoints = call.settings().endpoints();
        if (match(names, endpoints, null).isPresent()) {
            return true;
        }
        Members members;
        try {
            members = call.client().members();
        } catch (CtlException e) {
            if (e.exit() == ExitCode.INTERRUPTED) {
                throw e;
            }
            return assumed(call, names, e.getMessage());
        }
        if (!members.hasClusterId()) {
            return assumed(call, names, "the response has no cluster id");
        }
        if (match(names, endpoints, members).isPresent()) {
            return true;
        }
        for (String name : names) {
            if (config.text(name, ConfigFile.CLUSTER_ID).isEmpty()) {
                call.note(
                        "context '"
                                + name
                                + "' has no cluster-id, so it is recognised only by its addresses;"
                                + " remove it and add it again");
            }
        }
        return false;
    }

    private static boolean assumed(Invocation call, List<String> names, String problem) {
        call.note("treating this cluster as context '" + names.get(0) + "': " + problem);
        return true;
    }

    /**
     * Returns the settings under the production context of their cluster, if it has one.
     *
     * @param members the cluster's member list; {@code null} if it is not known
     */
    public Settings marked(Settings settings, Members members) {
        if (settings.context().production()) {
            return settings;
        }
        List<String> names =
                config.contexts().stream().filter(n -> config.context(n).production()).toList();
        return match(names, settings.endpoints(), members)
                .map(name -> settings.in(config.context(name)))
                .orElse(settings);
    }

    private Optional<String> match(List<String> names, List<Endpoint> given, Members members) {
        List<Endpoint> reached = new ArrayList<>(given);
        if (members != null) {
            for (MemberApi.Member member : members.members()) {
                member.clientUrls().forEach(url -> reached.addAll(parsed(url)));
            }
        }
        for (String name : names) {
            String id = config.text(name, ConfigFile.CLUSTER_ID);
            List<Endpoint> own = parsed(config.text(name, "pd"));
            boolean same =
                    id.isEmpty()
                            ? !Collections.disjoint(addresses(own, true), addresses(reached, true))
                            : (members != null && id.equals(members.clusterId()))
                                    || !Collections.disjoint(
                                            addresses(own, false), addresses(given, false));
            if (same) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static List<Endpoint> parsed(String addresses) {
        try {
            return Endpoint.parseList(addresses);
        } catch (CtlException e) {
            // The mistake is reported when the address is used.
            return List.of();
        }
    }

    /** Returns each host with its port, and optionally the host's IP addresses too. */
    private static Set<String> addresses(List<Endpoint> endpoints, boolean resolve) {
        Set<String> addresses = new HashSet<>();
        for (Endpoint endpoint : endpoints) {
            String port = ":" + endpoint.port();
            addresses.add(endpoint.host().toLowerCase(Locale.ROOT) + port);
            if (resolve) {
                resolved(endpoint.host()).forEach(ip -> addresses.add(ip.getHostAddress() + port));
            }
        }
        return addresses;
    }

    private static List<InetAddress> resolved(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
