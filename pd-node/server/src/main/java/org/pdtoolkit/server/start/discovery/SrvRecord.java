package org.pdtoolkit.server.start.discovery;

import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * The target of a DNS SRV record.
 *
 * @param target the host name, without the trailing dot
 */
record SrvRecord(String target, int port) {

    /**
     * Looks up {@code _service._tcp.domain}. Records are sorted by target and port, so that all
     * nodes see the same order.
     *
     * @param domain {@code dns:///domain}, or {@code dns://server[:port]/domain} to query that
     *     server instead of the system's resolvers
     * @throws NamingException if the servers do not respond or the record does not exist
     */
    // Safe to suppress: JNDI is dangerous when a directory returns serialized objects, but DNS
    // returns only strings.
    @SuppressWarnings("BanJNDI")
    static List<SrvRecord> lookUp(URI domain, String service) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        String server = domain.getRawAuthority();
        environment.put(Context.PROVIDER_URL, server == null ? "dns:" : "dns://" + server);
        String name = "_" + service + "._tcp." + domain.getPath().substring(1);
        InitialDirContext dns = new InitialDirContext(environment);
        try {
            Attribute response =
                    dns.getAttributes(new CompositeName().add(name), new String[] {"SRV"})
                            .get("SRV");
            if (response == null) {
                throw new NamingException("no such record: " + name);
            }
            List<SrvRecord> records = new ArrayList<>();
            NamingEnumeration<?> texts = response.getAll();
            while (texts.hasMore()) {
                records.add(parse(texts.next().toString()));
            }
            records.sort(Comparator.comparing(SrvRecord::target).thenComparingInt(SrvRecord::port));
            return records;
        } finally {
            dns.close();
        }
    }

    /**
     * Parses the text of an SRV record: priority, weight, port and target, such as {@code 0 0 2380
     * pd1.example.com.}
     */
    private static SrvRecord parse(String text) {
        String[] parts = text.split(" ");
        return new SrvRecord(parts[3].replaceAll("\\.$", ""), Integer.parseInt(parts[2]));
    }
}
