package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how PD's error messages are reworded, classified and given a hint. */
class ServerErrorsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    [PD:etcd:ErrEtcdMemberRemove]etcdserver: unhealthy cluster: \
                    etcdserver: unhealthy cluster \
                        | etcdserver: unhealthy cluster (ErrEtcdMemberRemove)
                    json: cannot unmarshal string into Go struct field Param.batch of type int \
                        | batch must be a whole number, but got string
                    strconv.ParseInt: parsing "x": invalid syntax | "x" is not a number
                    v v does not match format "^[-A-Za-z0-9_./]*$" \
                        | invalid label value 'v v': expected letters, digits and - _ . / \
                    without blanks
                    a: b | a: b
                    """)
    void rewordsGoErrors(String said, String shown) {
        assertEquals(shown, ServerErrors.readable(said));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    [PD:cluster:ErrInvalidStoreID]invalid store id 9, not found | true | pdctl store
                    [PD:core:ErrStoreNotFound]store 9 not found | true  | pdctl store
                    [PD:scheduler:ErrSchedulerExisted]scheduler existed    | false | scheduler show
                    region has no voter in store 1                         | false |
                    leader-schedule-policy coun is invalid                 | false |
                    PANIC: runtime error                                   | false | see the log
                    """)
    void hintsOnlyWhereTheMessageIsIncomplete(String said, boolean notFound, String hint) {
        String given = ServerErrors.hint(500, said);

        assertEquals(notFound, ServerErrors.means(said, Reason.MISSING_OBJECT));
        assertTrue(hint == null ? given.isEmpty() : given.contains(hint), given);
    }
}
