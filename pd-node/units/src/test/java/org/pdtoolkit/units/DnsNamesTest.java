package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsNamesTest {
    @ParameterizedTest
    @CsvSource({
        "pd_1.test, PD_1.test., true",
        "*.test, pd_1.test, true",
        "*.test, a.pd_1.test, false",
        "*.test, .test, false",
        "pd_1.test, pd_2.test, false",
        "pd_1.test, pd_1.test.org, false"
    })
    void aCertificateCoversAHostAsInGo(String certified, String host, boolean covers) {
        assertEquals(covers, DnsNames.matches(certified, host));
    }

    @ParameterizedTest
    @CsvSource({
        "pd1.test, false",
        "pd1.test., false",
        "127.0.0.1, false",
        "::1, false",
        "pd_1, true",
        "pd-.test, true"
    })
    void theJdkVerifiesEveryHostThatItCan(String host, boolean rejected) {
        assertEquals(rejected, DnsNames.isRejectedByJdk(host));
    }
}
