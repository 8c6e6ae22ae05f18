package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.fence.PromiseFile;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.NodeStartException;

/** Tests filling a directory that exists, such as the root of a volume. */
class NewDirectoryTest {
    @TempDir Path folder;
    private Path source;
    private Path volume;

    @BeforeEach
    void prepare() throws IOException {
        source = folder.resolve("source");
        Tool.make("file", source, StorageCommandTest::fill);
        volume = folder.resolve("mnt/volume");
        Files.writeString(
                Files.createDirectories(volume.resolve("lost+found")).resolve("#12"), "keep");
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private Tool.Result convert(String backend) {
        return Tool.run("convert", source, "--to", backend, "--output", volume);
    }

    @ParameterizedTest
    @MethodSource("org.pdtoolkit.tools.storage.Tool#backends")
    void fillsTheDirectoryAndLeavesItsParentAlone(String backend) throws IOException {
        Object inode = Files.readAttributes(volume, BasicFileAttributes.class).fileKey();
        Files.setLastModifiedTime(volume.getParent(), FileTime.fromMillis(0));
        Tool.Result result = convert(backend);
        assertEquals(0, result.code(), result.err());
        assertEquals(inode, Files.readAttributes(volume, BasicFileAttributes.class).fileKey());
        assertEquals(0, Files.getLastModifiedTime(volume.getParent()).toMillis());
        assertEquals("keep", Files.readString(volume.resolve("lost+found/#12")));
        EtcdLayout.refuseForeign(volume);
        assertEquals(Tool.picture("file", source), Tool.picture(backend, volume));

        List<String> filled = names(volume);
        assertEquals(2, convert(backend).code());
        assertEquals(filled, names(volume));
    }

    @Test
    void aCrashWhileMovingPreventsAStartUntilTheCommandIsRepeated() throws IOException {
        assertEquals(0, convert("file").code());
        List<String> complete = names(volume);
        List<String> moving = complete.stream().filter(it -> !it.equals("lost+found")).toList();
        for (int moved = 0; moved <= moving.size(); moved++) {
            Files.write(volume.resolve(EtcdLayout.IMPORTING), moving);
            Path staged = Files.createDirectory(volume.resolve("importing"));
            for (String name : moving.subList(moved, moving.size())) {
                Files.move(volume.resolve(name), staged.resolve(name));
            }
            assertThrows(NodeStartException.class, () -> EtcdLayout.refuseForeign(volume));
            assertEquals(2, Tool.run("verify", volume).code());

            Files.writeString(volume.resolve("mine"), "keep");
            List<String> before = names(volume);
            assertTrue(convert("file").err().contains("it has mine"));
            assertEquals(before, names(volume));
            Files.delete(volume.resolve("mine"));

            assertEquals(0, convert("file").code());
            assertEquals(complete, names(volume));
        }
    }

    @Test
    void followsSymbolicLinksButNotIntoTheSource() throws IOException {
        Path link = folder.resolve("link");
        Files.createSymbolicLink(link, folder.resolve("unmounted"));
        Tool.Result dangling = Tool.run("convert", source, "--to", "file", "--output", link);
        assertTrue(dangling.err().contains("link whose target is missing"), dangling.err());

        Files.delete(link);
        Files.createSymbolicLink(link, source);
        List<String> before = names(source);
        for (List<Path> paths : List.of(List.of(source, link), List.of(link, source))) {
            Path output = paths.get(1).resolve("new/copy");
            Tool.Result inside = Tool.run("convert", paths.get(0), "--to", "file", "-o", output);
            assertTrue(inside.err().contains("must not be inside"), inside.err());
        }
        assertEquals(before, names(source));

        Files.delete(link);
        Files.createSymbolicLink(link, volume);
        Tool.runOk("convert", source, "--to", "file", "--output", link);
        assertTrue(Files.isSymbolicLink(link));
        assertEquals(Tool.picture("file", source), Tool.picture("file", volume));
    }

    @Test
    void aCopyDoesNotAppearWithoutTheFilesBesideItsStorage() throws IOException {
        Files.createDirectory(source.resolve(PromiseFile.NAME));
        Path copy = folder.resolve("copy");
        for (Path output : List.of(copy, volume)) {
            assertEquals(1, Tool.run("convert", source, "--output", output).code());
        }
        assertFalse(Files.exists(copy));
        assertEquals(List.of("lost+found"), names(volume));
    }

    @Test
    void aFailedCommandLeavesTheDirectoryEmpty() throws IOException {
        try (NewDirectory target = NewDirectory.begin(volume, StorageChoice.of("file"))) {
            assertThrows(NodeStartException.class, () -> EtcdLayout.refuseForeign(volume));
            assertThrows(
                    IOException.class,
                    () ->
                            target.build(sink -> {
                                throw new IOException("damaged input");
                            }));
        }
        assertEquals(List.of("lost+found"), names(volume));
    }
}
