package org.pdtoolkit.storage.tck;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.StorageProvider;

/**
 * Loads a backend and its libraries a second time, with their calls to the wall clock redirected to
 * {@link ShiftedClock}. A test can then step the clock without privileges or native tools.
 *
 * <p>Only the constant pool of a class changes (JVMS §4.4): the references to the clock's methods
 * get another owner. The clock of native code and of the JDK's own classes stays as it is.
 */
final class ShiftedClockLoader extends ClassLoader {
    private static final Set<String> CLOCK_METHODS =
            Set.of(
                    "java/lang/System.currentTimeMillis()J",
                    "java/time/Instant.now()Ljava/time/Instant;",
                    "java/time/Clock.systemUTC()Ljava/time/Clock;");

    /** The packages whose types the kit and the backend exchange. */
    private static final Set<String> SHARED_PACKAGES =
            Set.of(StorageProvider.class.getPackageName(), Bytes.class.getPackageName());

    private static final int POOL_COUNT_OFFSET = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int METHOD = 10;

    private ShiftedClockLoader(ClassLoader parent) {
        super(parent);
    }

    /** Returns a new instance of the provider's class that reads the {@link ShiftedClock}. */
    static StorageProvider copyOf(StorageProvider provider) throws ReflectiveOperationException {
        Class<?> original = provider.getClass();
        ClassLoader loader = new ShiftedClockLoader(original.getClassLoader());
        Constructor<?> constructor = loader.loadClass(original.getName()).getDeclaredConstructor();
        constructor.setAccessible(true);
        return (StorageProvider) constructor.newInstance();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String resource = name.replace('.', '/') + ".class";
            if (name.equals(ShiftedClock.class.getName())) {
                return ShiftedClock.class;
            }
            if (SHARED_PACKAGES.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))))
                    || getPlatformClassLoader().getResource(resource) != null) {
                return getParent().loadClass(name);
            }
            try (InputStream in = getParent().getResourceAsStream(resource)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] code = redirect(in.readAllBytes());
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    private static byte[] redirect(byte[] code) throws IOException {
        ByteBuffer file = ByteBuffer.wrap(code);
        int count = file.getChar(POOL_COUNT_OFFSET);
        int[] offsets = new int[count];
        int end = POOL_COUNT_OFFSET + 2;
        for (int index = 1; index < count; ) {
            offsets[index] = end;
            index += code[end] == LONG || code[end] == DOUBLE ? 2 : 1;
            end += constantBytes(file, end);
        }
        boolean found = false;
        for (int at : offsets) {
            if (at != 0 && code[at] == METHOD) {
                int owner = offsets[file.getChar(at + 1)];
                int nameAndType = offsets[file.getChar(at + 3)];
                String method =
                        string(file, offsets[file.getChar(owner + 1)])
                                + "."
                                + string(file, offsets[file.getChar(nameAndType + 1)])
                                + string(file, offsets[file.getChar(nameAndType + 3)]);
                if (CLOCK_METHODS.contains(method)) {
                    file.putChar(at + 1, (char) (count + 1));
                    found = true;
                }
            }
        }
        if (!found) {
            return code;
        }
        // Append two constants: the name of the new owner, and the class with that name.
        file.putChar(POOL_COUNT_OFFSET, (char) (count + 2));
        ByteArrayOutputStream changed = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(changed);
        out.write(code, 0, end);
        out.writeByte(UTF8);
        out.writeUTF(ShiftedClock.class.getName().replace('.', '/'));
        out.writeByte(CLASS);
        out.writeShort(count);
        out.write(code, end, code.length - end);
        return changed.toByteArray();
    }

    /** Returns the size of the constant at this offset, including its tag. */
    private static int constantBytes(ByteBuffer file, int at) throws IOException {
        return switch (file.get(at)) {
            case UTF8 -> 3 + file.getChar(at + 1);
            case LONG, DOUBLE -> 9;
            case CLASS, 8, 16, 19, 20 -> 3;
            case 15 -> 4;
            case 3, 4, 9, METHOD, 11, 12, 17, 18 -> 5;
            default -> throw new IOException("unknown constant pool tag " + file.get(at));
        };
    }

    private static String string(ByteBuffer file, int at) {
        return new String(file.array(), at + 3, file.getChar(at + 1), StandardCharsets.UTF_8);
    }
}
