package org.pdtoolkit.ctl.command.debug;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the log lines that a pd-node cluster does not produce, most of them pd-server's. */
class LogFilterTest {
    private static final String START = "2026-01-01T00:00:00.000Z INFO ";

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            quoteCharacter = '`',
            textBlock =
                    """
                    [a.go:1] ["PD config"] [config="{x}"] => [a.go:1] ["PD config"] [config=***]
                    [a.go:1] [put] [key=/a] [value=x] [took=1s] => \
                    [a.go:1] [put] [key=***] [value=***] [took=1s]
                    [a.go:1] [dial] [url=https://u:p@h/] => [a.go:1] [dial] [url=https://***@h/]
                    [a.go:1] [cut] [id=1] [value="x => [a.go:1] [cut] [id=1] ***
                    {"message":"PD config","config":"x"} => ***
                    msg="A overrides b: using x, not y" => msg="A overrides b: using ***
                    """)
    void hidesSecrets(String line, String expected) {
        assertEquals(START + expected, new LogFilter(new Sanitizer(null)).line(START + line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            quoteCharacter = '`',
            textBlock =
                    """
                    [a.go:1] [split] [start-key=6162] => [a.go:1] [split] [start-key=00]
                    [a.go:1] [add] [operator="keys [61 62]"] => \
                    [a.go:1] [add] [operator="keys [00 00]"]
                    [a.go:1] [x] [meta="start_key:\\"ab\\\\377\\""] => \
                    [a.go:1] [x] [meta=***]
                    msg={"args":null,"x":{"args":["ab","cd"]}} => msg={"args":null,"x":{"args":***
                    msg={"args-payload":"","x":1} => msg={"args-payload":"","x":1}
                    """)
    void hidesKeys(String line, String expected) {
        assertEquals(
                START + expected, new LogFilter(new Sanitizer(key -> "00")).line(START + line));
    }
}
