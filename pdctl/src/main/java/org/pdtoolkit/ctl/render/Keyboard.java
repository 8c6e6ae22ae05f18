package org.pdtoolkit.ctl.render;

import org.jline.keymap.BindingReader;
import org.jline.keymap.KeyMap;
import org.jline.utils.NonBlockingReader;

/** Decodes the bytes of a terminal into keys: a Unicode code point, or one of the constants. */
public final class Keyboard {
    /** No key was pressed, or one that has no constant. */
    public static final int NONE = -1;

    public static final int UP = -2;
    public static final int DOWN = -3;
    public static final int RIGHT = -4;
    public static final int LEFT = -5;
    public static final int HOME = -6;
    public static final int END = -7;
    public static final int PAGE_UP = -8;
    public static final int PAGE_DOWN = -9;
    public static final int ENTER = '\n';
    public static final int ESCAPE = 0x1b;
    public static final int BACKSPACE = 0x7f;

    /** The binding of a key that stands for its own character. */
    private static final int CHARACTER = 0;

    /** The time within which the rest of a key's bytes must arrive. */
    private static final long SEQUENCE_MILLIS = 50;

    private final KeyMap<Integer> keys = new KeyMap<>();
    private final BindingReader reader;

    Keyboard(NonBlockingReader in) {
        reader = new BindingReader(in);
        keys.setAmbiguousTimeout(SEQUENCE_MILLIS);
        keys.setNomatch(CHARACTER);
        keys.setUnicode(CHARACTER);
        keys.bind(ENTER, "\r");
        keys.bind(BACKSPACE, "\b");
        keys.bind(ESCAPE, "\033");
        keys.bind(NONE, "\033[", "\033O");
        // Bind the unused sequences too, whose bytes would otherwise count as keys.
        for (char last = '@'; last < '~'; last++) {
            int key =
                    switch (last) {
                        case 'A' -> UP;
                        case 'B' -> DOWN;
                        case 'C' -> RIGHT;
                        case 'D' -> LEFT;
                        case 'H' -> HOME;
                        case 'F' -> END;
                        default -> NONE;
                    };
            keys.bind(key, "\033[" + last, "\033O" + last);
            bindModified(key, "\033[1;", last);
        }
        for (int number = 1; number <= 34; number++) {
            int key =
                    switch (number) {
                        case 1, 7 -> HOME;
                        case 4, 8 -> END;
                        case 5 -> PAGE_UP;
                        case 6 -> PAGE_DOWN;
                        default -> NONE;
                    };
            keys.bind(key, "\033[" + number + "~");
            bindModified(NONE, "\033[" + number + ";", '~');
        }
    }

    /** Binds a key in each combination with Shift, Alt and Ctrl. */
    private void bindModified(int key, String start, char last) {
        for (int modifiers = 2; modifiers <= 8; modifiers++) {
            keys.bind(key, start + modifiers + last);
        }
    }

    /** Returns the next key. Does not wait for a key to be pressed. */
    int next() {
        Integer key = reader.peekCharacter(1) < 0 ? null : reader.readBinding(keys);
        if (key == null) {
            return NONE;
        }
        return key == CHARACTER ? reader.getLastBinding().codePointAt(0) : key;
    }
}
