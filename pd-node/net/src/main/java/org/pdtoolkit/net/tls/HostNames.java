package org.pdtoolkit.net.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.pdtoolkit.units.DnsNames;

/** Matches hosts against a certificate's subject alternative names. The common name is ignored. */
final class HostNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostNames() {}

    /**
     * Returns whether the certificate is valid for {@code host}. A leading wildcard matches one
     * label.
     */
    static boolean include(X509Certificate certificate, String host)
            throws CertificateParsingException {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);

        for (List<?> name : all(certificate)) {
            String text = name.get(1).toString();
            boolean same =
                    address == null
                            ? name.get(0).equals(DNS_NAME) && DnsNames.matches(text, host)
                            : name.get(0).equals(IP_ADDRESS)
                                    && Arrays.equals(
                                            address,
                                            NetUtil.createByteArrayFromIpAddressString(text));
            if (same) {
                return true;
            }
        }
        return false;
    }

    static Collection<List<?>> all(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null ? List.of() : names;
    }
}
