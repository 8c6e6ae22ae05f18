package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtoMessageTest {
    /** Field number 0 with each wire type, a truncated value, and a length beyond the end. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000",
                "08010000",
                "010000000000000000",
                "0200",
                "0500000000",
                "0880",
                "0a05"
            })
    void malformedMessagesAreRefused(String hex) {
        assertThrows(CtlException.class, () -> new ProtoMessage(HexFormat.of().parseHex(hex)));
    }
}
