package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses {@code name=url[,name=url...]}. A name may occur several times, but URLs must be unique.
 */
public final class InitialClusterParser {

    private InitialClusterParser() {}

    /**
     * Returns the peer URLs by member name, in the order given.
     *
     * @throws ConfigValueException with a message that lists every invalid entry
     */
    public static Map<String, List<String>> parse(String text) throws ConfigValueException {
        Map<String, List<String>> members = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        for (String item : CommaList.items(text)) {
            int equals = item.indexOf('=');
            if (equals <= 0) {
                problems.add("expected NAME=URL[,NAME=URL...], got \"" + item + "\"");
                continue;
            }
            String name = item.substring(0, equals).strip();
            String address = item.substring(equals + 1).strip();
            try {
                ConfigType.memberName().parser().parse(name);
                if (address.isEmpty()) {
                    throw new ConfigValueException("empty URL given for \"" + name + "\"");
                }
                String url = Urls.parse(address, false).toString();
                if (seen.contains(url)) {
                    throw new ConfigValueException(
                            "initial cluster " + text + " has duplicate url " + url);
                }
                seen.add(url);
                members.computeIfAbsent(name, ignored -> new ArrayList<>()).add(url);
            } catch (ConfigValueException e) {
                problems.add(e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigValueException(String.join("; ", problems));
        }
        for (List<String> urls : members.values()) {
            Urls.requireCount(urls.size());
        }
        members.replaceAll((name, urls) -> List.copyOf(urls));
        return Collections.unmodifiableMap(members);
    }
}
