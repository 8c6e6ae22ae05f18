package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.jline.utils.NonBlocking;
import org.jline.utils.NonBlockingPumpReader;
import org.junit.jupiter.api.Test;

class KeyboardTest {
    @Test
    void decodesEveryKeyOfABurst() throws IOException {
        String typed = "\033[B\033OA\033[1;5C\033[6~\033[3~\033\033q\r\bé区\033";
        NonBlockingPumpReader input = NonBlocking.nonBlockingPumpReader();
        input.getWriter().write(typed);
        Keyboard keyboard = new Keyboard(input);

        for (int key :
                List.of(
                        Keyboard.DOWN,
                        Keyboard.UP,
                        Keyboard.RIGHT,
                        Keyboard.PAGE_DOWN,
                        Keyboard.NONE,
                        Keyboard.ESCAPE,
                        Keyboard.ESCAPE,
                        (int) 'q',
                        Keyboard.ENTER,
                        Keyboard.BACKSPACE,
                        (int) 'é',
                        (int) '区',
                        Keyboard.ESCAPE,
                        Keyboard.NONE)) {
            assertEquals(key, keyboard.next());
        }
    }
}
