package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Voting;

/**
 * Encodes a {@link Voting} as lines of percent-encoded words. It has no tab, so earlier releases
 * skip it as a malformed election record.
 *
 * <pre>
 * DETECTION_MS OMITTED_ROUNDS
 * CANDIDATE KIND TERM BEFORE_MS [VOTER RESULT REASON BEFORE_MS]...
 * </pre>
 */
final class ElectionRounds {
    private static final int WORDS = 4;

    private ElectionRounds() {}

    static Bytes encode(Voting voting) {
        StringJoiner lines = new StringJoiner("\n");
        lines.add(voting.detectionMillis() + " " + voting.omittedRounds());
        for (Voting.Round round : voting.rounds()) {
            StringJoiner line = new StringJoiner(" ");
            line.add(word(round.candidate())).add(word(round.kind()));
            line.add(round.term() + " " + round.beforeMillis());
            for (Voting.Vote vote : round.votes()) {
                line.add(word(vote.voter())).add(word(vote.result())).add(word(vote.reason()));
                line.add(Long.toString(vote.beforeMillis()));
            }
            lines.add(line.toString());
        }
        return Bytes.utf8(lines.toString());
    }

    /** Returns {@link Voting#NONE} for a malformed value, which any etcd client can write. */
    static Voting decode(Bytes value) {
        String[] lines = value.toUtf8().split("\n", -1);
        String[] head = lines[0].split(" ", -1);
        try {
            List<Voting.Round> rounds = new ArrayList<>();
            for (int i = 1; i < lines.length; i++) {
                String[] words = lines[i].split(" ", -1);
                if (words.length % WORDS != 0) {
                    return Voting.NONE;
                }
                rounds.add(round(words));
            }
            return head.length < 2
                    ? Voting.NONE
                    : new Voting(Long.parseLong(head[0]), rounds, Long.parseLong(head[1]));
        } catch (NumberFormatException malformed) {
            return Voting.NONE;
        }
    }

    private static Voting.Round round(String[] words) {
        List<Voting.Vote> votes = new ArrayList<>();
        for (int i = WORDS; i < words.length; i += WORDS) {
            votes.add(
                    new Voting.Vote(
                            text(words[i]),
                            text(words[i + 1]),
                            text(words[i + 2]),
                            Long.parseLong(words[i + 3])));
        }
        return new Voting.Round(
                text(words[0]),
                text(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                votes);
    }

    private static String word(String text) {
        return text.replace("%", "%25")
                .replace(" ", "%20")
                .replace("\n", "%0A")
                .replace("\t", "%09");
    }

    private static String text(String word) {
        return word.replace("%09", "\t")
                .replace("%0A", "\n")
                .replace("%20", " ")
                .replace("%25", "%");
    }
}
