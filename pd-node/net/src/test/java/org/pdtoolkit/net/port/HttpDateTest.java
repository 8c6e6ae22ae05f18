package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.DateFormatter;
import java.time.Instant;
import java.util.Date;
import org.junit.jupiter.api.Test;

class HttpDateTest {
    @Test
    void everyDayOfALeapYearIsWrittenAsNettyWritesIt() {
        for (int day = 0; day < 366; day++) {
            Instant time = Instant.parse("2028-01-01T00:00:00Z").plusMillis(day * 86_600_123L);
            assertEquals(DateFormatter.format(Date.from(time)), HttpDate.of(time));
        }
    }
}
