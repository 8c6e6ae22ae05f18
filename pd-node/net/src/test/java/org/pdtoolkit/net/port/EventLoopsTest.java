package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.netty.channel.ChannelFuture;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    @Test
    void aChannelThatIsQueuedBeforeTheCloseIsRegisteredAndThenClosed() throws Exception {
        EventLoops loops = EventLoops.open(1);
        CompletableFuture<Void> busy = new CompletableFuture<>();
        loops.workers().execute(busy::join);
        ChannelFuture registration =
                loops.workers().register(loops.channelType().getConstructor().newInstance());

        loops.close();
        busy.complete(null);

        assertNull(registration.await().cause());
        registration.channel().closeFuture().sync();
        loops.workers().terminationFuture().sync();
        loops.close();
    }
}
