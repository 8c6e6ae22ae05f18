package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;

/** Checks the syntax and builtins that pdctl adds to jackson-jq. The results are jq 1.7.1's. */
class JqTest {
    private static final Body STORES =
            Body.of("{\"count\":2,\"stores\":[{\"id\":1,\"at\":1700000000123456789},{\"id\":2}]}");

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            quoteCharacter = '`',
            textBlock =
                    """
                    [.stores[].id | select(IN(2, 3))]                  => [2]
                    IN(.stores[].id; 5, 2), IN(.stores[].id; 5)        => true false
                    .stores | INDEX(.id) | keys                        => ["1","2"]
                    JOIN({"1": "a"}; .stores[].id; tostring)           => [1,"a"] [2,null]
                    .stores[0].at / 1e9 | todate                       => "2023-11-14T22:13:20Z"
                    1700000000 | strftime("%F %a %b %j %Z %z %s") \
                        => "2023-11-14 Tue Nov 318 UTC +0000 1700000000"
                    1700000000 | gmtime | ., mktime      => [2023,10,14,22,13,20,2,317] 1700000000
                    "2023-11-14T22:13:20Z" | fromdate                  => 1700000000
                    "14.11.2023" | strptime("%d.%m.%Y") | mktime       => 1699920000
                    try ("x" | strptime("%Y")) catch "no"              => "no"
                    env.PATH, $ENV.PATH | type                         => "string" "string"
                    if .count > 0 then "some" end                      => "some"
                    .count | if . > 5 then 0 elif . > 3 then 1 end     => 2
                    "if \\(if .count then "end" end) end"              => "if end end"
                    {end: 1, if: (if 1 then 2 end),}                   => {"end":1,"if":2}
                    .stores.[0].id, ."stores".[1].["id"]               => 1 2
                    "k" as $x | {$x: 1}, {$x}                          => {"k":1} {"x":"k"}
                    . as {$stores: [{$id}]} | $id                      => 1
                    [..?] | length                                     => 8
                    .count # if .[ "                                   => 2
                    {a: null, b: 1} | map_values(. // empty)           => {"b":1}
                    .stores[1] | [tostream], fromstream(tostream) => [[["id"],2],[["id"]]] {"id":2}
                    [1, 3] | bsearch(3), bsearch(2)                    => 1 -2
                    isempty(empty), isempty(1, error)                  => true false
                    -2.5 | abs, fabs, trunc, fmax(.; 1)                => 2.5 2.5 -2 1
                    1 / 10000, 1 / 1e7, nan, infinite  => 0.0001 1e-07 null 1.7976931348623157e+308
                    1, halt, 2                                         => 1
                    """)
    void computesWhatJqDoes(String expression, String results) {
        List<Object> got = new Jq(expression).apply(STORES).toList();

        assertEquals(results, got.stream().map(Json::compact).collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"if 1 then 2", "end", "else )", "{,}", "\"a\\(", ".a |"})
    void anInvalidExpressionStaysInvalid(String expression) {
        CtlException e = assertThrows(CtlException.class, () -> new Jq(expression));

        assertEquals(ExitCode.USAGE, e.exit());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "last(range(1e18))",
                "reduce range(1e18) as $n (0; 0)",
                "try ([range(1e18)] | length) catch 0",
                "[range(1000)] as $all | $all[] | $all[] | $all[] | $all[] | select(. < 0)"
            })
    void ctrlCEndsALongFilter(String expression) {
        Jq filter = new Jq(expression);
        Cancellation cancellation = new Cancellation();
        CompletableFuture<Void> pressed =
                CompletableFuture.runAsync(
                        cancellation::cancel,
                        CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
        CtlException ended =
                assertTimeoutPreemptively(
                        Duration.ofSeconds(30),
                        () -> {
                            cancellation.enter();
                            return assertThrows(CtlException.class, () -> filter.apply(STORES));
                        });
        pressed.join();
        assertEquals(ExitCode.INTERRUPTED, ended.exit());
    }
}
