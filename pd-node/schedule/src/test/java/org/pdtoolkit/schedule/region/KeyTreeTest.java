package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;

class KeyTreeTest {
    private static Bytes key(int number) {
        return Bytes.utf8(String.format("%06d", number));
    }

    @Test
    void positionsStayRightWhenATreeShrinksAndGrows() {
        SplittableRandom chance = new SplittableRandom(7);
        KeyTree tree = new KeyTree();
        TreeSet<Integer> model = new TreeSet<>();
        for (int number = 0; number < 2_000; number++) {
            tree.put(new RegionStart(key(number), number));
            model.add(number);
        }
        for (int goal : new int[] {100, 1_500, 10, 800, 0}) {
            while (model.size() != goal) {
                int number = chance.nextInt(2_000);
                if (model.size() < goal) {
                    tree.put(new RegionStart(key(number), number));
                    model.add(number);
                } else {
                    tree.remove(key(number));
                    model.remove(number);
                }
            }
            List<Long> found = new ArrayList<>();
            for (int position = 0; position < tree.size(); position++) {
                found.add(tree.get(position).id());
            }
            assertEquals(model.stream().map(Integer::longValue).toList(), found);
        }
    }
}
