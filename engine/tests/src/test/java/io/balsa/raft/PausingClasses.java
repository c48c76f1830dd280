package io.balsa.raft;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.regex.Pattern;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Runs test methods on a second copy of the project's classes, in which the engine calls {@link Pauses#at} before each
 * <em>site</em>: an access to a volatile field, or a call of a class for concurrency. JUnit does not know the copy of
 * the test, so the test can have neither parameters nor lifecycle methods.
 */
final class PausingClasses extends ClassLoader implements InvocationInterceptor {
    private static final Pattern ENGINE = Pattern.compile("io\\.balsa\\.raft\\.(internal|shared)\\..*");
    private static final Pattern CONCURRENT = Pattern.compile(
        "java/util/concurrent/(?!TimeUnit).*|java/lang/invoke/VarHandle|org/agrona/concurrent/.*(Queue|RingBuffer)");
    /** Finds ordered accesses to buffers, and the methods that the engine's futures inherit. */
    private static final Pattern SHARING =
        Pattern.compile("(get|put).*(Volatile|Ordered|Acquire|Release)|compareAndSet.*|complete|isDone");

    private int sites;

    PausingClasses() {
        super(PausingClasses.class.getClassLoader());
    }

    @Override
    public void interceptTestMethod(Invocation<Void> invocation, ReflectiveInvocationContext<Method> call,
                                    ExtensionContext context)
        throws ReflectiveOperationException {
        invocation.skip();
        final Class<?> copy = loadClass(call.getTargetClass().getName());
        ReflectionSupport.invokeMethod(copy.getDeclaredMethod(call.getExecutable().getName()),
            ReflectionSupport.newInstance(copy));
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        final Class<?> loaded = name.startsWith("io.balsa.") ? findLoadedClass(name) : super.loadClass(name, resolve);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            final byte[] bytes = ENGINE.matcher(name).matches() ? withPauses(file) : file.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private byte[] withPauses(InputStream file) throws IOException {
        final ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        final ClassReader reader = new ClassReader(file);
        reader.accept(new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                return new SiteMarker(reader.getClassName(), super.visitMethod(access, name, type, signature, thrown));
            }
        }, 0);
        return writer.toByteArray();
    }

    private boolean isVolatile(String owner, String name) {
        final Class<?> original = ReflectionSupport.tryToLoadClass(owner.replace('/', '.'), getParent())
            .getOrThrow(IllegalStateException::new);
        return !ReflectionSupport.findFields(original,
            field -> Modifier.isVolatile(field.getModifiers()) && field.getName().equals(name),
            HierarchyTraversalMode.BOTTOM_UP).isEmpty();
    }

    private final class SiteMarker extends MethodVisitor {
        private final Type marked;

        SiteMarker(String className, MethodVisitor writer) {
            super(Opcodes.ASM9, writer);
            marked = Type.getObjectType(className);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            if (isVolatile(owner, name)) {
                markSite();
            }
            super.visitFieldInsn(opcode, owner, name, type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            if (!name.equals("<init>") && (CONCURRENT.matcher(owner).matches() || SHARING.matcher(name).matches())) {
                markSite();
            }
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }

        private void markSite() {
            super.visitLdcInsn(marked);
            super.visitLdcInsn(sites++);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(Pauses.class), "at",
                "(Ljava/lang/Class;I)V", false);
        }
    }
}
