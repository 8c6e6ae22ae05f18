package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the completion candidates that are read from the cluster. */
class ClusterNamesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    KIND        | PAGE                  | BODY | NAMES
                    stores      | v1/stores             | {"stores":[{"store":{"id":4}}]} | 4
                    schedulers  | v1/schedulers         | ["a","b"] | a b
                    settings    | v1/config             | {"lease":3,"schedule":{"x":1,"y":2}} | x y
                    rule_groups | v1/config/rule_groups | [{"id":"pd"}] | pd
                    keyspaces   | v2/keyspaces          | {"keyspaces":[{"name":"ks"}]} | ks
                    labels      | v1/labels             | [{"key":"a"},{"key":"a"}] | a
                    """)
    void namesWhatPdHas(String kind, String page, String body, String names) {
        try (PdServer pd = PdServer.abbreviated()) {
            String call = "GET /pd/api/" + page;
            pd.verbatim(call, kind.equals("settings") ? body : Abbreviated.response(call, body));
            pd.on("GET /pd/api/v1/config/replicate", 200, "{}");

            Cli cli = Cli.run("-u", pd.url(), "__names", kind);

            assertEquals(names.replace(' ', '\n') + "\n", cli.out(), cli.err());
        }
    }
}
