package org.pdtoolkit.schedule.rule;

import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves the abbreviations of the IANA time zone database, which Go prints in place of offsets.
 */
final class ZoneAbbreviations {
    /** The offsets of each abbreviation, the most populous zone first. */
    private static final String TABLE =
            """
            ACDT +1030, ACST +0930, ADT -03, AEDT +11, AEST +10, AKDT -08, AKST -09, AST -04,
            AWST +08, BST +01, CAT +02, CDT -05 -04, CEST +02, CET +01, ChST +10, CST +08 -06 -05,
            EAT +03, EDT -04, EEST +03, EET +02, EST -05, HDT -09, HKT +08, HST -10, IDT +03,
            IST +0530 +02 +01, JST +09, KST +09, MDT -06, MEST +02, MET +01, MSK +03, MST -07,
            NDT -0230, NST -0330, NZDT +13, NZST +12, PDT -07, PKT +05, PST -08 +08, SAST +02,
            SST -11, WAT +01, WEST +01, WIB +07, WIT +09, WITA +08\
            """;

    private static final Map<String, List<ZoneOffset>> OFFSETS = new HashMap<>();

    static {
        for (String row : TABLE.split(",", -1)) {
            String[] words = row.strip().split(" ", -1);
            OFFSETS.put(words[0], Arrays.stream(words).skip(1).map(ZoneOffset::of).toList());
        }
    }

    private ZoneAbbreviations() {}

    /**
     * Returns the offset of a zone such as {@code JST}, {@code +08} or {@code +0545}. An unknown
     * abbreviation is UTC, as in Go.
     *
     * @param local the offset of this host, which is preferred if the abbreviation can mean it
     * @throws DateTimeException if the text is not a zone
     */
    static ZoneOffset offset(String zone, ZoneOffset local) {
        List<ZoneOffset> known = OFFSETS.get(zone);
        if (known != null) {
            return known.contains(local) ? local : known.get(0);
        }
        return zone.matches("[A-Z]{3,5}")
                ? ZoneOffset.UTC
                : ZoneOffset.of(zone.replaceFirst("^GMT", ""));
    }
}
