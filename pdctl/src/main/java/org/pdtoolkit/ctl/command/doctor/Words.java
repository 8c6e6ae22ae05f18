package org.pdtoolkit.ctl.command.doctor;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.client.MemberStates;

/** Formats counts and lists for findings. */
final class Words {
    private static final int IDS_MAX = 10;

    private Words() {}

    /** Returns a count with its noun, such as {@code 1 region} or {@code 2 regions}. */
    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns {@code store 4} or {@code stores 4, 5}. */
    static String stores(Collection<Long> ids) {
        return (ids.size() == 1 ? "store " : "stores ") + ids(ids);
    }

    static String ids(Collection<Long> ids) {
        String shown =
                ids.stream()
                        .limit(IDS_MAX)
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(", "));
        return ids.size() > IDS_MAX ? shown + " and " + (ids.size() - IDS_MAX) + " more" : shown;
    }

    static String names(List<MemberStates.Member> members) {
        return members.stream().map(MemberStates.Member::label).collect(Collectors.joining(", "));
    }

    /** Returns a duration in whole seconds, such as {@code 1m30s}. */
    static String seconds(double millis) {
        long seconds = Math.max(1, Math.round(Math.abs(millis) / 1_000));
        return seconds > 1_000_000
                ? seconds / 86_400 + " days"
                : Durations.format(seconds * 1_000_000_000L);
    }
}
