package io.balsa.typed.internal.former;

import java.lang.reflect.Proxy;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CacheProvider;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import com.fasterxml.jackson.databind.ser.SerializerFactory;
import io.balsa.typed.internal.codec.CopyGuard;

/**
 * Lets Jackson write the sets and maps of a {@link CopyGuard} by their declared types. A proxy's class has no type
 * arguments, so Jackson would take its elements for plain objects, and leave out the names of sealed cases.
 */
final class FormerProxies extends DefaultSerializerProvider {
    private static final long serialVersionUID = 1L;

    FormerProxies() {
    }

    private FormerProxies(SerializerProvider blueprint, SerializationConfig config, SerializerFactory factory) {
        super(blueprint, config, factory);
    }

    @Override
    public DefaultSerializerProvider createInstance(SerializationConfig config, SerializerFactory factory) {
        return new FormerProxies(this, config, factory);
    }

    @Override
    public DefaultSerializerProvider withCaches(CacheProvider caches) {
        throw new UnsupportedOperationException("the mapper of the former form keeps its own caches");
    }

    @Override
    public JavaType constructSpecializedType(JavaType declared, Class<?> actual) {
        return Proxy.isProxyClass(actual) ? declared : super.constructSpecializedType(declared, actual);
    }
}
