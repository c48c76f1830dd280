package io.balsa.kv;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

import io.balsa.kv.resp.TlsContext;

/** Is a certificate authority for one test, so that the repository holds no private key. */
public final class Certificates {
    private static final int SEQUENCE = 0x30;
    private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
    private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");
    private static final byte[] NAMES_127_0_0_1 = hex("300f0603551d110408300687047f000001");

    private final Path dir;
    private final String name;
    private final KeyPair own = newKeys("EC");

    public Certificates(Path dir, String name) throws GeneralSecurityException, IOException {
        this.dir = dir;
        this.name = name;
        write(authority(), "CERTIFICATE", signed(name, own, IS_AUTHORITY, "491231235959Z"));
    }

    public Path authority() {
        return dir.resolve(name + ".pem");
    }

    /** Writes a certificate for 127.0.0.1 and its key, over those of the same subject. */
    public TlsContext.Identity issue(String subject) throws GeneralSecurityException, IOException {
        return issue(subject, newKeys("EC"), "491231235959Z");
    }

    public TlsContext.Identity issue(String subject, KeyPair keys, String until)
        throws GeneralSecurityException, IOException {
        return new TlsContext.Identity(
            write(dir.resolve(subject + ".pem"), "CERTIFICATE", signed(subject, keys, NAMES_127_0_0_1, until)),
            write(dir.resolve(subject + ".key"), "PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    public static KeyPair newKeys(String algorithm) throws GeneralSecurityException {
        final KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(algorithm.equals("EC") ? 256 : 1_024);
        return generator.generateKeyPair();
    }

    public static Path write(Path file, String label, byte[] der) throws IOException {
        return secret(file, "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der)
            + "\n-----END " + label + "-----\n");
    }

    public static Path secret(Path file, String text) throws IOException {
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private byte[] signed(String subject, KeyPair keys, byte[] extension, String until)
        throws GeneralSecurityException {
        final byte[] content = der(SEQUENCE, hex("a003020102020101"), ECDSA_WITH_SHA256,
            new X500Principal("CN=" + name).getEncoded(),
            der(SEQUENCE, der(0x17, "200101000000Z".getBytes(US_ASCII)), der(0x17, until.getBytes(US_ASCII))),
            new X500Principal("CN=" + subject).getEncoded(), keys.getPublic().getEncoded(),
            der(0xA3, der(SEQUENCE, extension)));
        final Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(own.getPrivate());
        signature.update(content);
        return der(SEQUENCE, content, ECDSA_WITH_SHA256, der(0x03, new byte[1], signature.sign()));
    }

    private static byte[] der(int tag, byte[]... parts) {
        final String content = Stream.of(parts).map(HexFormat.of()::formatHex).collect(Collectors.joining());
        final int length = content.length() / 2;
        return hex((length > 0xFF ? "%02x82%04x" : length > 0x7F ? "%02x81%02x" : "%02x%02x").formatted(tag, length)
            + content);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
