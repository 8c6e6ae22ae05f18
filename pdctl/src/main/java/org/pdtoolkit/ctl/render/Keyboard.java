package org.pdtoolkit.ctl.render;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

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

    /** The time within which the rest of a key's bytes must arrive. */
    private static final long SEQUENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final InputStream in;

    /** A byte that followed Escape without belonging to an escape sequence. */
    private int pending = NONE;

    public Keyboard(InputStream in) {
        this.in = in;
    }

    /** Returns the next key. Does not wait for a key to be pressed. */
    public int next() throws IOException {
        int first = pending != NONE ? pending : available();
        pending = NONE;
        return switch (first) {
            case ESCAPE -> escaped();
            case '\r' -> ENTER;
            case '\b' -> BACKSPACE;
            default -> first < 0x80 ? first : utf8(first);
        };
    }

    private int available() throws IOException {
        return in.available() > 0 ? in.read() : NONE;
    }

    private int following() throws IOException {
        if (in.available() == 0) {
            LockSupport.parkNanos(SEQUENCE_NANOS);
        }
        return available();
    }

    private int escaped() throws IOException {
        int introducer = following();
        if (introducer != '[' && introducer != 'O') {
            pending = introducer;
            return ESCAPE;
        }
        StringBuilder parameters = new StringBuilder();
        int last = following();
        for (; last >= ' ' && last < '@'; last = following()) {
            parameters.append((char) last);
        }
        return switch (last == '~' ? parameters.toString() : String.valueOf((char) last)) {
            case "A" -> UP;
            case "B" -> DOWN;
            case "C" -> RIGHT;
            case "D" -> LEFT;
            case "H", "1", "7" -> HOME;
            case "F", "4", "8" -> END;
            case "5" -> PAGE_UP;
            case "6" -> PAGE_DOWN;
            default -> NONE;
        };
    }

    private int utf8(int first) throws IOException {
        byte[] bytes = new byte[first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 1];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i == 0 ? first : following());
        }
        return new String(bytes, StandardCharsets.UTF_8).codePointAt(0);
    }
}
