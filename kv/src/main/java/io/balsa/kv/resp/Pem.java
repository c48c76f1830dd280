package io.balsa.kv.resp;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads certificates and private keys in PEM. Every failure is an {@link IllegalArgumentException} of one line. */
final class Pem {
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([\\w+/=\\s]+)-----END");
    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {2, 1, 0};

    private Pem() {
    }

    /**
     * Returns the certificates in {@code text}, in order, and throws if there is none. {@code file} is for messages.
     */
    static List<X509Certificate> certificates(Path file, String text) {
        final List<X509Certificate> certificates = new ArrayList<>();
        try {
            final Matcher block = CERTIFICATE.matcher(text);
            while (block.find()) {
                certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)))));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " holds a damaged certificate; copy it again", e);
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException(file + " holds no certificate; give a PEM file with BEGIN CERTIFICATE");
        }
        return certificates;
    }

    /**
     * Returns the first unencrypted private key in {@code text}, in PKCS#8, PKCS#1 or SEC1. Throws if there is none, or
     * if it does not belong to {@code certificate}. {@code file} is for messages.
     */
    static PrivateKey key(Path file, String text, X509Certificate certificate) {
        final Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new IllegalArgumentException(file + " holds no private key in PEM without a passphrase; 'openssl "
                + "pkey' writes one");
        }
        final String mismatch = file + " is not the RSA, EC or EdDSA key of the certificate for "
            + certificate.getSubjectX500Principal() + "; give the two files that belong together";
        try {
            final byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            final PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(block.group(1).isEmpty() ? der : asPkcs8(der, certificate)));
            if (signsFor(key, certificate)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(mismatch, e);
        }
        throw new IllegalArgumentException(mismatch);
    }

    /**
     * Tells whether {@code key} belongs to {@code certificate}, by verifying a test signature. A renewal replaces the
     * two files one after the other, so a reader may see a mixed pair.
     */
    private static boolean signsFor(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        final Signature signature = Signature.getInstance(switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        });
        signature.initSign(key);
        signature.update(certificate.getEncoded());
        final byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(certificate.getEncoded());
        return signature.verify(signed);
    }

    /**
     * Wraps a PKCS#1 or SEC1 {@code key} in PKCS#8, the only form that the JDK reads. The algorithm identifier that
     * PKCS#8 needs is copied from the public key of {@code certificate}.
     */
    private static byte[] asPkcs8(byte[] key, X509Certificate certificate) {
        final byte[] publicKey = certificate.getPublicKey().getEncoded();
        final int start = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7F : 0);
        final byte[] algorithm = Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    /**
     * Returns the DER element with {@code tag} whose content is the joined {@code parts}, which must be below 64 KiB.
     */
    static byte[] der(int tag, byte[]... parts) {
        final int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7F) {
            out.write(0x81);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
