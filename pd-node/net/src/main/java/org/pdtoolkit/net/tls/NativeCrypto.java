package org.pdtoolkit.net.tls;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.interfaces.ECKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Makes the JDK's TLS compute signatures and ECDH with the Amazon Corretto Crypto Provider (ADR
 * 0039). The JDK still parses keys and certificates, encrypts the records, and handles every key
 * that this provider refuses.
 *
 * <p>A JDK may call a provider in a way that the provider does not know. So other threads see only
 * the services with which a {@link TrialHandshake} has succeeded.
 */
public final class NativeCrypto {
    /** The name of the JCA provider. */
    static final String NAME = "PdNativeCrypto";

    private static final Logger LOG = LogManager.getLogger(NativeCrypto.class);
    private static final String SWITCH = "pd.tls.native";
    private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";
    private static final String LIBRARY = "libamazonCorrettoCryptoProvider.so";

    /** The library has 10 MB, which must not be the last ones of the member's disk. */
    private static final long FREE_BYTES_MIN = 128L << 20;

    private static final List<String> SIGNATURES =
            List.of(
                    "SHA256withECDSA",
                    "SHA384withECDSA",
                    "SHA512withECDSA",
                    "SHA256withRSA",
                    "SHA384withRSA",
                    "SHA512withRSA",
                    "RSASSA-PSS",
                    "Ed25519");

    /** Never closed, because the JVM knows a library by its path, which has the descriptor. */
    private static final List<FileChannel> LIBRARIES = new ArrayList<>();

    private NativeCrypto() {}

    /**
     * Installs the provider on another thread. Handshakes use the JDK until then.
     *
     * @param spare a directory for the library, in case the temporary one is mounted noexec
     * @param own the certificate and key for the trial handshakes
     */
    public static void start(Path spare, TlsFiles own) {
        List<Path> directories = List.of(Path.of(System.getProperty("java.io.tmpdir")), spare);
        Thread thread = new Thread(() -> install(directories, own), "native-crypto");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Installs the provider, and logs the result in one line. Never throws.
     *
     * @param directories where the library may be unpacked, by preference
     * @return whether the provider is in use
     */
    static synchronized boolean install(List<Path> directories, TlsFiles own) {
        if (Security.getProvider(NAME) != null) {
            return true;
        }
        if (!Boolean.parseBoolean(System.getProperty(SWITCH, "true"))) {
            LOG.info("TLS uses the JDK's cryptography: {}=false", SWITCH);
            return false;
        }
        try {
            offer(load(findJar(), directories), own);
            return true;
        } catch (Throwable e) {
            Security.removeProvider(NAME);
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            LOG.warn(
                    "TLS uses the JDK's cryptography, so handshakes take more CPU time: cause={}",
                    cause.getCause() == null ? cause.toString() : cause + ": " + cause.getCause());
            return false;
        }
    }

    /** Installs the services of {@code real} that work. Throws if its signatures do not. */
    static void offer(Provider real, TlsFiles own) throws GeneralSecurityException, SSLException {
        TrialHandshake trial = new TrialHandshake(own);
        HandshakeProvider provider = new HandshakeProvider(real);
        Security.insertProviderAt(provider, 1);
        provider.prove(Set.of("Signature"), () -> trial.run(false));
        try {
            provider.prove(
                    Set.of("Signature", "KeyPairGenerator", "KeyAgreement"), () -> trial.run(true));
            LOG.info("TLS uses native cryptography: provider=\"{}\"", real.getInfo());
        } catch (SSLException | RuntimeException e) {
            LOG.info(
                    "TLS uses native cryptography only for signatures, because its ECDH"
                            + " fails on this JDK: provider=\"{}\" cause={}",
                    real.getInfo(),
                    e.toString());
        }
    }

    /**
     * Returns the jar for this processor, which lies beside those of the class path. The jars of
     * all processors have the same entries, so only one can be in a class loader.
     */
    private static Path findJar() throws IOException {
        String system = System.getProperty("os.name");
        String processor = System.getProperty("os.arch");
        // A library for glibc may load with musl's compatibility layer, and crash later.
        if (!system.equals("Linux")
                || Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                        .contains("/ld-musl-")) {
            throw new IOException("the native library needs Linux with glibc");
        }
        String pattern =
                "AmazonCorrettoCryptoProvider-*-linux-"
                        + processor.replace("amd64", "x86_64").replace("aarch64", "aarch_64")
                        + ".jar";
        List<Path> directories =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> entry.endsWith(".jar"))
                        .map(entry -> Path.of(entry).toAbsolutePath().getParent())
                        .distinct()
                        .filter(Files::isDirectory)
                        .toList();
        for (Path directory : directories) {
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, pattern)) {
                for (Path jar : jars) {
                    return jar;
                }
            }
        }
        throw new IOException("the installation has no " + pattern);
    }

    private static Provider load(Path jar, List<Path> directories)
            throws IOException, ReflectiveOperationException {
        Path library = createExecutableFile(directories);
        try (ZipFile zip = new ZipFile(jar.toFile());
                InputStream in =
                        zip.getInputStream(zip.getEntry(PACKAGE.replace('.', '/') + LIBRARY));
                OutputStream out = Files.newOutputStream(library)) {
            in.transferTo(out);
        }
        // Otherwise the provider unpacks its own copy, and leaves it behind after a failure.
        System.setProperty(PACKAGE + "useExternalLib", "true");
        Class<?> type =
                new LibraryLoader(jar, library).loadClass(PACKAGE + "AmazonCorrettoCryptoProvider");
        Provider provider = (Provider) type.getField("INSTANCE").get(null);
        // Throws if the library has not loaded, or fails its self-tests.
        type.getMethod("assertHealthy").invoke(provider);
        return provider;
    }

    private static Path createExecutableFile(List<Path> directories) throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path directory : directories) {
            try {
                Path file = createUnlinkedFile(directory);
                if (directory.toFile().getUsableSpace() < FREE_BYTES_MIN) {
                    problems.add(directory + " is nearly full");
                } else if (file.toFile().setExecutable(true) && Files.isExecutable(file)) {
                    return file;
                } else {
                    problems.add(directory + " is mounted noexec");
                }
            } catch (IOException e) {
                problems.add(directory + " is not writable");
            }
        }
        throw new IOException(
                "cannot unpack the native library: "
                        + String.join(", ", problems)
                        + "; name another directory with -Djava.io.tmpdir");
    }

    /**
     * Creates a file that has no name in the directory, so that it ends with the process, also
     * after SIGKILL. Returns the path of its descriptor.
     */
    private static Path createUnlinkedFile(Path directory) throws IOException {
        String name = "pd-node-crypto-" + UUID.randomUUID();
        // On Linux, DELETE_ON_CLOSE unlinks the file as soon as it is open.
        LIBRARIES.add(
                FileChannel.open(
                        directory.resolve(name),
                        Set.of(
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------"))));
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    if (Files.readSymbolicLink(descriptor).toString().contains(name)) {
                        return descriptor;
                    }
                } catch (NoSuchFileException closedByAnotherThread) {
                    continue;
                }
            }
        }
        throw new NoSuchFileException(name);
    }

    /** Loads the provider's classes from its jar, and its library from the unpacked file. */
    private static final class LibraryLoader extends URLClassLoader {
        private final Path library;

        LibraryLoader(Path jar, Path library) throws IOException {
            super(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
            this.library = library;
        }

        @Override
        protected String findLibrary(String name) {
            return library.toString();
        }
    }

    /** Offers only the public-key operations of a handshake, so that nothing else changes. */
    private static final class HandshakeProvider extends Provider {
        private static final long serialVersionUID = 1L;

        private final transient Set<BigInteger> curveOrders = new HashSet<>();

        /** The service types that the current thread is trying, if any. */
        private final transient ThreadLocal<Set<String>> onTrial = new ThreadLocal<>();

        private transient volatile Set<String> proven = Set.of();

        private interface Trial {
            void run() throws SSLException;
        }

        HandshakeProvider(Provider corretto) throws GeneralSecurityException {
            super(NAME, corretto.getVersionStr(), corretto.getInfo());
            for (String curve : List.of("secp256r1", "secp384r1", "secp521r1")) {
                AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
                parameters.init(new ECGenParameterSpec(curve));
                curveOrders.add(parameters.getParameterSpec(ECParameterSpec.class).getOrder());
            }

            SIGNATURES.forEach(algorithm -> offer(corretto.getService("Signature", algorithm)));
            offer(corretto.getService("KeyPairGenerator", "EC"));
            offer(corretto.getService("KeyAgreement", "ECDH"));
        }

        /** Offers the service types to this thread for a trial, and to all threads if it passes. */
        void prove(Set<String> types, Trial trial) throws SSLException {
            onTrial.set(types);
            try {
                trial.run();
                proven = types;
            } finally {
                onTrial.remove();
            }
        }

        @Override
        public Service getService(String type, String algorithm) {
            Set<String> types = Objects.requireNonNullElse(onTrial.get(), proven);
            return types.contains(type) ? super.getService(type, algorithm) : null;
        }

        /** The native library knows more curves, which a member that uses the JDK would refuse. */
        private boolean isOnJdkCurve(Object key) {
            return !(key instanceof ECKey ec) || curveOrders.contains(ec.getParams().getOrder());
        }

        private void offer(Service real) {
            putService(
                    new Service(
                            this,
                            real.getType(),
                            real.getAlgorithm(),
                            real.getClassName(),
                            null,
                            null) {
                        @Override
                        public Object newInstance(Object parameter)
                                throws NoSuchAlgorithmException {
                            return real.newInstance(parameter);
                        }

                        @Override
                        public boolean supportsParameter(Object key) {
                            return isOnJdkCurve(key) && real.supportsParameter(key);
                        }
                    });
        }
    }
}
