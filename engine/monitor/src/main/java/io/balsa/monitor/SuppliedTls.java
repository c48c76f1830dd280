package io.balsa.monitor;

import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;

/** Gives the JDK's HTTPS server an engine from a supplier for each connection, so certificates can be renewed. */
final class SuppliedTls extends SSLContextSpi {
    private final Supplier<SSLEngine> engines;

    private SuppliedTls(Supplier<SSLEngine> engines) {
        this.engines = engines;
    }

    static HttpsConfigurator configurator(Supplier<SSLEngine> engines) {
        final SSLParameters own = engines.get().getSSLParameters();
        final SSLContext context = new SSLContext(new SuppliedTls(engines), null, "TLS") {
        };
        return new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                parameters.setSSLParameters(own);
            }
        };
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return engines.get();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return engines.get();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        throw new UnsupportedOperationException();
    }
}
