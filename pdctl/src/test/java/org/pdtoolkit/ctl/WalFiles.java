package org.pdtoolkit.ctl;

import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** Writes etcd's write-ahead log for tests. */
final class WalFiles {
    private WalFiles() {}

    /** Writes an entry of term 1 and one of {@code lastTerm}, where "x" gives a wrong checksum. */
    static void write(Path member, String lastTerm) throws IOException {
        ByteBuffer wal = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);
        CRC32C crc = new CRC32C();
        for (String term : List.of("1", lastTerm)) {
            byte[] entry = proto(2, term.equals("2") ? 2 : 1);
            crc.update(entry);
            byte[] record = proto(1, 2, 2, term.equals("x") ? 0 : crc.getValue(), 3, entry);
            long padding = -record.length & 7;
            wal.putLong(record.length | (padding == 0 ? 0 : (0x80 | padding) << 56));
            wal.put(record).put(new byte[(int) padding]);
        }
        Path directory = Files.createDirectories(member.resolve("member/wal"));
        Files.write(directory.resolve("0000000000000000-0000000000000000.wal"), wal.array());
    }
}
